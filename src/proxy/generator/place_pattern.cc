#include "proxy/generator/place_pattern.h"

#include "base/strings.h"
#include "proxy/generator/prefix.h"
#include "service/application/access_control.h"

namespace scrimp::proxy {

bool restricts_clients(const service::Options& options) {
    return has_guard(options) || options.rate_limit;
}

std::optional<std::string_view> directory_of_index(std::string_view path) {
    const std::size_t slash = path.rfind('/');
    if (slash == std::string_view::npos || !equal_but_for_case(path.substr(slash), "/index.html")) {
        return std::nullopt;
    }
    return path.substr(0, slash);
}

std::optional<std::string_view> restricted_directory(const service::Options& options,
                                                     std::string_view path) {
    const bool is_file = !options.folder.empty() && stripped_prefix(options, path) != path;
    return is_file && restricts_clients(options) ? directory_of_index(path) : std::nullopt;
}

}  // namespace scrimp::proxy

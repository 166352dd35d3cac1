#include "proxy/generator/redirects.h"

#include <fmt/format.h>

#include "proxy/generator/prefix.h"
#include "service/table/places.h"
#include "text/url.h"

namespace scrimp::proxy {
namespace {

/// "/cv.pdf", but not "/v1.0".
bool names_file(std::string_view url) {
    const std::string_view name = url.substr(url.rfind('/'));
    const std::size_t dot = name.rfind('.');
    return dot != std::string_view::npos &&
           name.find_first_not_of("0123456789", dot + 1) != std::string_view::npos;
}

}  // namespace

std::string_view redirect_base(const service::Options& options) {
    return service::without_slash(options.redirect_to);
}

std::optional<std::string> exact_redirect_pattern(const service::Options& options,
                                                  std::string_view path) {
    const std::string& url = options.redirect_to;
    const bool has_path = !url.empty() && !split_url(url).value_or(UrlParts()).path.empty();
    const bool strips_path = options.strip_prefix == true && options.folder_prefix.empty();
    if (!has_path || (path != "/" && !strips_path && !names_file(url))) return std::nullopt;
    return fmt::format("^{}/?([?].*|)$", path_pattern(service::without_slash(path)));
}

}  // namespace scrimp::proxy

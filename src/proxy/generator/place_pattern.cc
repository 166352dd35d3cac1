#include "proxy/generator/place_pattern.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/replace.h"
#include "proxy/generator/prefix.h"
#include "service/application/page_path.h"

namespace scrimp::proxy {

std::string place_pattern(const service::RouteMatcher& matcher,
                          std::string (*escape)(std::string_view)) {
    std::string pattern = "^" + escape(matcher.path) + (matcher.path.ends_with('/') ? "" : "(/|$)");
    if (matcher.has_aliases) return pattern + "|" + alias_pattern(matcher.path);
    if (matcher.directory) return pattern + "|^" + escape(*matcher.directory) + "/*$";
    return pattern;
}

std::string loose_path_pattern(std::string_view path) {
    std::string pattern = path_pattern(path);
    replace_all(pattern, "/", "/+");
    replace_all(pattern, "*", "[^/]+");
    return pattern;
}

std::string alias_pattern(std::string_view path) {
    if (!path.starts_with('/') || path.ends_with('/')) return "";
    std::string pattern =
        fmt::format("^{}({})?({})?$", loose_path_pattern(service::page_stem(path)),
                    path_pattern(service::page_suffix),
                    path_pattern(fmt::to_string(fmt::join(service::precompressed_suffixes, "|"))));
    if (const auto directory = service::directory_of_page(path))
        pattern += fmt::format("|^{}/*$", loose_path_pattern(*directory));
    return pattern;
}

}  // namespace scrimp::proxy

// What all proxies share for `strip-prefix`.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>

#include <fmt/format.h>

#include "base/replace.h"
#include "service/application/folder_prefix.h"
#include "service/application/options.h"
#include "service/table/route_matcher.h"

namespace scrimp::proxy {

inline constexpr std::string_view prefix_header = "X-Forwarded-Prefix";

/// Matches an entry of `paths`.
[[nodiscard]] inline std::string path_pattern(std::string_view path) {
    std::string pattern(path);
    replace_all(pattern, ".", "[.]");
    return pattern;
}

/// Matches the target of a request, in PCRE. The application gets a slash and the group.
[[nodiscard]] inline std::string stripping_pattern(const service::Options& options,
                                                   std::string_view prefix) {
    return fmt::format("{}^{}(?:/|(?=[?])|$)(?<scrimp_rest>.*)$",
                       restricts_clients(options) ? "(?i)" : "", path_pattern(prefix));
}

/// Matches the target of a request for the prefix without a final slash, in PCRE and RE2. The group
/// is the query with its question mark. Browsers are redirected to the slash, since they would
/// resolve a page's relative links outside of the prefix. Programs may follow no redirect.
[[nodiscard]] inline std::string bare_prefix_pattern(const service::Options& options,
                                                     std::string_view prefix) {
    return fmt::format("{}^{}([?].*|)$", restricts_clients(options) ? "(?i)" : "",
                       path_pattern(prefix));
}

/// Whether requests for this entry of `paths` are tested by that pattern.
[[nodiscard]] inline bool adds_slash(const service::Options& options, std::string_view path) {
    const std::string_view prefix = stripped_prefix(options, path);
    const bool is_redirected =
        !options.redirect_to.empty() ||
        std::ranges::count(options.redirects, prefix, &service::Redirect::from) > 0;
    return !is_redirected && !prefix.empty() &&
           (prefix == path || prefix == restricted_directory(options, path));
}

/// Matches a Location without a host, in PCRE and RE2. The client gets the prefix and the two
/// groups, so an application that knows its prefix does not have it twice.
[[nodiscard]] inline std::string prefixing_pattern(std::string_view prefix) {
    return fmt::format("^(?:{}(/.*|[?].*|)|(/|/[^/].*))$", path_pattern(prefix));
}

/// Matches the value of a cookie's Path attribute, in PCRE and RE2. The client gets the prefix and
/// the two groups, as for a Location. The path `/` does not match: it already covers the prefix,
/// and browsers reject a `__Host-` cookie with any other path.
[[nodiscard]] inline std::string cookie_path_pattern(std::string_view prefix) {
    return fmt::format("(?:{}(/[^;]*| *)|(/[^; ][^;]*))", path_pattern(prefix));
}

/// Matches a whole Set-Cookie header with such a path. The prefix belongs after the first of the
/// four groups.
[[nodiscard]] inline std::string set_cookie_pattern(std::string_view prefix) {
    return fmt::format("^(.*; *(?i:path) *= *){}(;.*|)$", cookie_path_pattern(prefix));
}

}  // namespace scrimp::proxy

// Writes the URLs of a route matcher as a regular expression, which works in PCRE and RE2. The
// patterns match the decoded path of a request, including the site's prefix.
#pragma once

#include <string>
#include <string_view>

#include "service/table/route_matcher.h"

namespace scrimp::proxy {

/// Returns the pattern of a matcher whose path is not "/". `escape` converts a path to a pattern.
/// The caller must apply the result case-insensitively if the matcher says so.
[[nodiscard]] std::string place_pattern(const service::RouteMatcher& matcher,
                                        std::string (*escape)(std::string_view));

// A domain with several paths rejects the requests that an application may read as another path
// than the proxy does. These patterns match the target as the client sent it, in any case.

/// A `.` or `..` segment, as in /open/../admin, /open/..;/admin and /open/..\admin.
inline constexpr std::string_view dot_segment_pattern =
    R"re(^[^?#]*(?:[/\x5c]|%2f|%5c)(?:[.]|%2e){1,2}(?:[/\x5c;?#]|%2f|%5c|%3b|$))re";
/// A parameter that makes the proxy see one more segment than a servlet container does, as in
/// /;x/admin and /a;x%2fy/admin. The lookahead keeps PCRE's time linear.
inline constexpr std::string_view hidden_segment_pattern =
    R"re(^[^?#]*/(?=[^/?]*/)(?:;|[^/?;]*;[^/?]*(?:\x5c|%2f|%5c)))re";
/// The same for RE2, which has no lookahead.
inline constexpr std::string_view hidden_segment_re2_pattern =
    R"re(^[^?#]*/(?:;|[^/?;]*;[^/?]*(?:\x5c|%2f|%5c))[^/?]*/)re";

/// Matches `path`, even with repeated slashes. A `*` matches any text within one segment.
[[nodiscard]] std::string loose_path_pattern(std::string_view path);

/// Matches all URLs of the file at `path`. Returns an empty string if the path ends with a slash.
[[nodiscard]] std::string alias_pattern(std::string_view path);

}  // namespace scrimp::proxy

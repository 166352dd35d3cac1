// Writes the URLs of a route matcher as a regular expression, which works in PCRE and RE2. The
// patterns match the decoded path of a request, including the site's prefix.
#pragma once

#include <string>
#include <string_view>

#include "service/routing/route_matcher.h"

namespace scrimp::proxy {

/// Returns the pattern of a matcher whose path is not "/". `escape` converts a path to a pattern.
/// The caller must apply the result case-insensitively if the matcher says so.
[[nodiscard]] std::string place_pattern(const service::RouteMatcher& matcher,
                                        std::string (*escape)(std::string_view));

/// Matches `path`, even with repeated slashes. A `*` matches any text within one segment.
[[nodiscard]] std::string loose_path_pattern(std::string_view path);

/// Matches all URLs of the file at `path`. Returns an empty string if the path ends with a slash.
[[nodiscard]] std::string alias_pattern(std::string_view path);

}  // namespace scrimp::proxy

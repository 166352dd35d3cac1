// Turns Traefik's redirects by a regular expression into ours, which have none.
//
// The pattern's alternatives are spelled out, which gives the paths that it is about. The pattern
// is then applied to each of them, and to a path below.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/result.h"

namespace scrimp::plan {

struct RedirectPattern {
    std::string label;  ///< For the operator.
    std::string regex;
    std::string replacement;
    std::uint16_t status = 0;
};

struct PathRedirect {
    std::string path;  ///< Empty: the whole site.
    std::string to;    ///< A URL.
    /// All below the path is redirected, to `to` with the request's path and query.
    bool is_prefix = false;
};

/// For requests to `origin`, such as "https://a.example". Fails if that takes more than this.
[[nodiscard]] Result<std::vector<PathRedirect>> redirects_of(const RedirectPattern& pattern,
                                                             const std::string& origin);

}  // namespace scrimp::plan

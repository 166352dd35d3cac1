// Decides which of a site's response headers are sent with which status.
//
// A cache lifetime is meant for the site's content. If it were sent with an error, a browser would
// keep the 404 for a script that was missing during a deployment for as long as a year.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "service/application/options.h"

namespace scrimp::proxy {

inline constexpr std::string_view cache_control_header = "Cache-Control";

struct ResponseHeaders {
    /// Sent with every status. For a folder without caching headers, this includes `no-cache`.
    std::vector<service::Header> always{};
    /// The headers that let a cache reuse a response. They are sent only with a status below 400.
    std::vector<service::Header> lifetimes{};
    /// True if errors receive `Cache-Control: no-store` in place of `lifetimes`.
    bool marks_errors = false;
    /// The type of a folder's files, if the owner has set one. Fallback pages and errors keep
    /// theirs.
    std::string content_type{};
};

[[nodiscard]] ResponseHeaders response_headers_of(const service::Options& options);

}  // namespace scrimp::proxy

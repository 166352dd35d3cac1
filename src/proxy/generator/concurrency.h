// Limits on a site's concurrent requests. All sites share the proxy's connections, so a site whose
// application hangs would otherwise use all of them.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>

#include "service/application/application.h"

namespace scrimp::proxy {

/// The default limits of one site in one process of the proxy.
struct SiteShare {
    /// Counts all requests, including WebSockets, event streams, gRPC calls and TCP connections.
    std::uint32_t total;
    /// Counts only ordinary requests, which pile up when an application hangs. This limit is just
    /// under half of the capacity, so that even two hung sites leave some connections free.
    std::uint32_t ordinary;
};

/// `capacity` is RenderOptions::request_capacity. A capacity of 2,048 gives 1,600 and 1,000.
[[nodiscard]] constexpr SiteShare site_share(std::uint64_t capacity) {
    const auto part = [capacity](std::uint64_t of_2048) {
        return static_cast<std::uint32_t>(std::max<std::uint64_t>(1, capacity * of_2048 / 2048));
    };
    return {.total = part(1600), .ordinary = part(1000)};
}

/// Names the counter for an application with `concurrency-limit`. The routes of its paths share the
/// counter, unless a path has a different limit.
[[nodiscard]] inline std::string concurrency_key(const service::Application& application) {
    return application.name.folded() + ":" +
           std::to_string(application.options->concurrency_limit.value_or(0));
}

}  // namespace scrimp::proxy

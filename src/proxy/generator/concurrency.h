// Limits on a site's concurrent requests. All sites share the proxy's connections and memory. A
// site with a hung application or with slow clients would otherwise use all of them.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>

#include "service/application/application.h"
#include "service/table/routing_table.h"

namespace scrimp::proxy {

/// The default limits of one site in one process of the proxy.
struct SiteShare {
    /// Counts all requests, including WebSockets, event streams, gRPC calls and TCP connections.
    std::uint32_t total;
    /// Counts only ordinary requests, which pile up when an application hangs or clients are slow.
    std::uint32_t ordinary;
    /// Counts the ordinary requests that are not for assets over HTTP/2, so that three hung
    /// applications leave room. Browsers request assets in bursts over one connection, but only
    /// after the application has delivered a page. It applies if has_several_neighbours().
    std::uint32_t dynamic;
};

/// The extensions of the assets of a page, as a regular expression. `ico` is missing, because
/// browsers also request /favicon.ico after an error page.
inline constexpr std::string_view asset_path_pattern =
    "[.](?:css|m?js|woff2?|png|jpe?g|gif|webp|avif|svg)$";

/// Whether two sites can hang beside a working one. Closed sites do not count, because the root
/// helper cannot read all of them back from a configuration.
[[nodiscard]] inline bool has_several_neighbours(const service::RoutingTable& table) {
    return table.routes.size() >= 3;
}

/// Returns the request capacity that `memory_bytes` allow each of `processes`. One site's ordinary
/// requests, of `request_bytes` each, can then use about half of the memory.
[[nodiscard]] constexpr std::uint32_t capacity_of_memory(std::uint64_t memory_bytes,
                                                         std::uint64_t request_bytes,
                                                         std::uint64_t processes) {
    // A process must have room for two browsers, which each send up to 128 requests at once.
    constexpr std::uint64_t least = 576;
    // Rounding keeps a small change of the memory from causing a reload.
    constexpr std::uint64_t step = 64;
    const std::uint64_t requests = memory_bytes / request_bytes / processes;
    return static_cast<std::uint32_t>(
        std::clamp<std::uint64_t>(requests / step * step, least, std::uint64_t{1} << 24));
}

/// `capacity` is RenderOptions::request_capacity. A capacity of 2,048 gives 1,600, 1,000 and 600.
[[nodiscard]] constexpr SiteShare site_share(std::uint64_t capacity) {
    const auto part = [capacity](std::uint64_t of_2048) {
        return static_cast<std::uint32_t>(std::max<std::uint64_t>(1, capacity * of_2048 / 2048));
    };
    return {.total = part(1600), .ordinary = part(1000), .dynamic = part(600)};
}

/// Names the counter for an application with `concurrency-limit`. The routes of its paths share the
/// counter, unless a path has a different limit.
[[nodiscard]] inline std::string concurrency_key(const service::Application& application) {
    return application.name.folded() + ":" +
           std::to_string(application.options->concurrency_limit.value_or(0));
}

}  // namespace scrimp::proxy

// The configuration with which the proxy starts after a reboot.
//
// A container engine assigns addresses and published ports again at each boot, so an earlier
// address may belong to a different container. The boot configuration equals the current one,
// except that this machine's containers have an address that refuses connections. Their sites
// return 503 or use other backends until the node has confirmed the new addresses.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "proxy/generator/generator.h"

namespace scrimp::proxy {

/// Finds RenderOptions::container_endpoints. `applications` are the lower-case names of the
/// applications of `member`'s containers. An endpoint in `before`, the previous result, is kept for
/// as long as the table contains it, because a route can outlive its container's entry.
[[nodiscard]] std::vector<Endpoint> container_endpoints(const service::RoutingTable& table,
                                                        const std::string& member,
                                                        const std::set<std::string>& applications,
                                                        const std::vector<Endpoint>& before);

/// Removes the endpoints from all upstreams. A route that loses its last one refuses connections.
void withdraw_endpoints(service::RoutingTable& table, const std::set<Endpoint>& endpoints);

/// Renders the table without the addresses in RenderOptions::container_endpoints.
[[nodiscard]] Result<Rendered> render_for_boot(const Generator& generator,
                                               service::RoutingTable table,
                                               const RenderOptions& options);

}  // namespace scrimp::proxy

// Gathers the problems that the parts of a node report about the node itself. The problems of
// sites, other machines and the tunnel are derived in admin/judgement.
#pragma once

#include <string>
#include <vector>

#include "admin/views/status.h"
#include "app/api/views.h"
#include "problems/problem.h"

namespace scrimp::app {

/// Reads `view.address` and `view.entrance`, which the caller must have filled in.
[[nodiscard]] std::vector<Problem> collect_node_problems(const AdminSources& sources,
                                                         const admin::StatusView& view);

/// Returns the cause if the proxy fails because of a limit, or because another program has its
/// port.
[[nodiscard]] std::optional<Problem> proxy_failure(Balancer& balancer, const Config& config);

/// Returns the text of StatusView::gossip: that a balancer at `address` rejects nodes in public
/// networks, because gossip is not encrypted. That is a safe state, so it is not a problem.
[[nodiscard]] std::string gossip_note(const Config& config, const std::string& address);

/// Returns true if visitors cannot reach the proxy. A proxy that the node does not reload is not
/// pinged, but something must still listen on one of its ports.
[[nodiscard]] bool is_proxy_down(const ProxyDriver& proxy, const Config& config);

}  // namespace scrimp::app

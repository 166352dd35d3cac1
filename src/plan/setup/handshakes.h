// Decides whether a balancer's tunnel reaches its peers after `scrimplb setup`.
#pragma once

#include <span>
#include <string>

#include "admin/judgement/facts.h"
#include "admin/judgement/tunnel.h"
#include "base/result.h"
#include "plan/setup/plan.h"

namespace scrimp::plan {

/// Fails if a living member has no handshake, or if a backend has none and this run may be the
/// cause. Otherwise returns a remark about the backends that are offline, which may be empty.
[[nodiscard]] Result<std::string> check_tunnel_handshakes(
    const TunnelPlan& plan, const admin::TunnelStatus& tunnel,
    std::span<const admin::MemberRow> members);

[[nodiscard]] bool has_tunnel_handshake(const admin::TunnelPeerRow& peer);

}  // namespace scrimp::plan

#include "service/routing/probe_results.h"

namespace scrimp::service {

UpstreamMonitor monitor_of(const Registry& registry, UpstreamMonitorConfig config) {
    return {config, registry.members(), [&registry](const std::string& member) {
                return may_be_restarting(registry.facts(), member);
            }};
}

void note_probe(Registry& registry, Instant now, const UpstreamDown& result) {
    registry.update(now, [&](RoutingFacts& facts) {
        const auto& [member, endpoint, reason, stays] = result;
        return facts.members.knows(member) &&
               facts.health.history.note_unavailable(
                   now, member, endpoint, reason, stays,
                   facts.members.is_announced_healthy(member, endpoint));
    });
}

void note_probe(Registry& registry, Instant now, const UpstreamUp& result) {
    registry.update(now, [&](RoutingFacts& facts) {
        return facts.health.history.note_available(now, result.member_name, result.endpoint);
    });
}

}  // namespace scrimp::service

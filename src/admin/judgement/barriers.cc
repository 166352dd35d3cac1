#include "admin/judgement/barriers.h"

#include <map>
#include <tuple>

#include "text/struct_fields.h"

namespace scrimp::admin {

void visit_fields(StructFields& json, Barrier& barrier) {
    json.required("domain", barrier.domain);
    json.required("port", barrier.port);
    json.unless_empty("udp", barrier.is_udp);
    json.required("problem", barrier.problem);
    json.unless_empty("partial", barrier.is_partial);
}

void apply_barriers(std::span<const Barrier> barriers, std::vector<Site>& sites) {
    if (barriers.empty()) return;
    std::map<std::tuple<std::string_view, std::uint16_t, bool>, const Barrier*> by_host;
    for (const Barrier& each : barriers) by_host[{each.domain, each.port, each.is_udp}] = &each;
    for (Site& site : sites) {
        const Barrier* cause = nullptr;
        std::size_t closed = 0;
        for (const std::string& domain : site.domains) {
            const auto found = by_host.find({domain, site.listen_port, site.protocol == "udp"});
            if (found == by_host.end()) continue;
            if (cause == nullptr) cause = found->second;
            closed += found->second->is_partial ? 0U : 1U;
        }
        const SiteState state =
            closed == site.domains.size() ? SiteState::Down : SiteState::Degraded;
        if (cause == nullptr || state <= site.state) continue;
        state == SiteState::Down&& site.has_visitors ? site.set_served_anyway(cause->problem)
                                                     : site.set(state, cause->problem);
    }
}

}  // namespace scrimp::admin

#include "admin/judgement/own_sites.h"

#include <algorithm>
#include <map>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "problems/cluster_kinds.h"
#include "problems/site_kinds.h"

namespace scrimp::admin {
namespace {

/// Returns the tunnel's problem if it keeps requests from the target.
const Problem* tunnel_obstacle(const TunnelStatus* tunnel, const AppTarget& target) {
    if (tunnel == nullptr) return nullptr;
    const Problem& problem = tunnel->problem;
    const bool needs_forwarding =
        (problem.is(problems::ip_forwarding_off) || problem.is(problems::docker_blocks_tunnel)) &&
        !target.device.empty();
    return needs_forwarding || problem.is(problems::tunnel_down) ? &problem : nullptr;
}

Site judge_own(const OwnApplication& own, const Situation& situation, const Problem& isolation) {
    using enum SiteState;
    Site site = site_of({.application = own.name,
                         .listen_port = own.listen_port,
                         .protocol = own.protocol,
                         .domains = own.domains,
                         .paths = own.paths,
                         .guards = own.guards,
                         .is_plain = own.is_plain});
    site.since = own.since;
    site.backends = 1;
    site.serving = 1;
    const AppTarget target{.application = own.name,
                           .device = own.device,
                           .port = own.application_port,
                           .is_tunnelled = situation.tunnel != nullptr};
    std::map<std::string_view, const FaultRow*> faults;
    for (const FaultRow& each : situation.own_faults) {
        if (each.application != own.name || each.application_port != own.application_port) continue;
        faults.emplace(each.node, &each);
    }
    std::vector<const FaultRow*> withheld;
    for (const FaultRow& each : situation.own_withheld) {
        if (each.application == own.name) withheld.push_back(&each);
    }
    const std::vector<service::Refusal>& refusals = situation.own_refusals;
    const auto refusal = std::ranges::find_if(refusals, [&own](const service::Refusal& each) {
        return each.application.empty() || each.application == own.name;
    });
    const Problem* const obstacle = tunnel_obstacle(situation.tunnel, target);
    // A crash is known here before a balancer corrects its report.
    const bool is_still_served = own.state != service::Availability::Healthy &&
                                 !is_planned_state(own.state) &&
                                 !own.reason.starts_with(service::reason::refused) &&
                                 situation.still_served.contains(own.name);
    // Health checks start only when the node knows its address.
    if (own.state != service::Availability::Healthy && !is_still_served &&
        !isolation.is(problems::address_unknown)) {
        site.set(Down, health_problem(target, own.state, own.reason), own.since);
        site.is_planned = is_planned_state(own.state);
    } else if (isolation) {
        site.set(Down, isolation);
    } else if (obstacle != nullptr &&
               obstacle->subject == fmt::format("{}:{}", target.device, target.port)) {
        site.set(Down, *obstacle);
    } else if (!faults.empty()) {
        const bool is_served =
            faults.size() < situation.balancers || situation.still_served.contains(own.name);
        site.set(is_served ? Degraded : Down,
                 reported_problem(*faults.begin()->second, target, situation.tunnel));
    } else if (is_still_served) {
        site.set_served_anyway(health_problem(target, own.state, own.reason), own.since);
    } else if (!withheld.empty() && withheld.size() >= situation.balancers) {
        site.set(Down, withheld.front()->problem);
        site.is_planned = site.problem.is(problems::maintenance);
    } else if (refusal != refusals.end()) {
        site.set(Degraded, own_refusal_problem(*refusal));
    } else if (!own.hindrance.empty()) {
        site.set(Degraded, hindered_check_problem(own.name, own.hindrance));
    }
    return site;
}

/// Lets one of a site's targets stand for all of them. A failed one comes first, and a drained one
/// last. While another target works, a failed one only degrades the site.
void choose_among_targets(const std::vector<Site*>& targets) {
    Site* const shown = std::ranges::min(targets, {}, [](const Site* each) {
        return std::pair(each->is_planned, urgency_of(*each));
    });
    for (Site* const each : targets) each->is_rival = each != shown;
    const auto works = [](const Site* each) { return each->state != SiteState::Down; };
    if (works(shown) || std::ranges::none_of(targets, works)) return;
    shown->state = SiteState::Degraded;
    shown->is_failed_target = true;
}

}  // namespace

std::vector<Site> judge_own_sites(const Situation& situation, const Problem& isolation) {
    std::vector<Site> sites;
    sites.reserve(situation.own.size());
    for (const OwnApplication& own : situation.own) {
        sites.push_back(judge_own(own, situation, isolation));
    }
    std::map<std::pair<std::string_view, std::string_view>, std::vector<Site*>> by_site;
    for (Site& each : sites) by_site[{each.application, each.place}].push_back(&each);
    for (const auto& [site, targets] : by_site) choose_among_targets(targets);
    return sites;
}

Problem reported_problem(const FaultRow& fault, AppTarget target, const TunnelStatus* tunnel) {
    if (const Problem* const obstacle = tunnel_obstacle(tunnel, target)) return *obstacle;
    if (fault.reason.empty()) return fault.problem;
    target.observer = fault.node;
    return health_problem(target, service::Availability::Unavailable, fault.reason);
}

}  // namespace scrimp::admin

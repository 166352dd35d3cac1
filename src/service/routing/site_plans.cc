#include "service/routing/site_plans.h"

#include <algorithm>
#include <string_view>
#include <utility>

namespace scrimp::service {
namespace {

const Refusal* refusal_for(std::span<const Refusal> refusals, const UpstreamStatus& upstream) {
    const auto key_of = [](const Refusal& each) {
        return std::pair<std::string_view, std::string_view>(each.member_name, each.application);
    };
    const std::string_view name = upstream.application->name.text();
    for (const std::string_view application : {name, std::string_view()}) {
        const auto found = std::ranges::equal_range(
            refusals, std::pair(std::string_view(upstream.member_name), application), {}, key_of);
        if (!found.empty()) return &found.front();
    }
    return nullptr;
}

/// Adds the reasons that do not come from the upstream's history.
void add_reasons(const Planning& planning, UpstreamStatus& upstream) {
    const RoutingFacts& facts = planning.facts;
    const LedgerEdits& edits = *planning.plan.edits;
    const Name& name = upstream.application->name;
    upstream.refusal = refusal_for(planning.plan.refusals, upstream);
    if (upstream.in_rotation && has_timed_out(upstream.condition) &&
        facts.health.slow.keeps({name.folded(), upstream.endpoint}))
        upstream.note = "kept: it is slow, but still completes requests";
    if (edits.failovers) edits.failovers->describe(upstream);
    if (edits.targets && upstream.in_rotation) {
        if (const std::string* const untrusted =
                edits.targets->rejection(name, upstream.endpoint)) {
            upstream.condition = {Availability::Unhealthy, *untrusted};
            upstream.is_outlier = true;
        }
    }
    if (const Condition* const maintenance =
            facts.settings.maintenance.find(upstream.member_name, name.text())) {
        upstream.condition = *maintenance;
        upstream.is_outlier = false;
        upstream.note = "set on this balancer";
    }
}

}  // namespace

void describe_sites(Planning& planning) {
    const RoutingFacts& facts = planning.facts;
    RoutingPlan& plan = planning.plan;
    for (const auto& [name, backend] : facts.members.backends)
        plan.announcements.push_back(backend.owner_in_force());
    for (const auto& [name, received] : facts.ledger.received) {
        if (!received.superseded.empty()) plan.superseded.emplace(name, received.superseded);
    }
    plan.upstreams =
        upstream_statuses(planning.now, facts.members.backends, facts.health.history, *plan.table);
    for (UpstreamStatus& each : plan.upstreams) add_reasons(planning, each);
    for (auto first = plan.upstreams.cbegin(); first != plan.upstreams.cend();) {
        const Application& site = first->shown();
        const auto last = std::find_if(first + 1, plan.upstreams.cend(), [&site](const auto& each) {
            return &each.shown() != &site && !same_pool(each.shown(), site);
        });
        SitePlan& planned = plan.sites.emplace_back(SitePlan{{std::exchange(first, last), last}});
        planned.verdict = site_verdict(planned.upstreams);
        if (planning.guard_reasons.empty()) continue;
        const auto reason = planning.guard_reasons.find({site.name, SiteKey::first_of(site)});
        if (reason != planning.guard_reasons.end()) planned.guard_reason = reason->second;
    }
}

}  // namespace scrimp::service

#include <algorithm>
#include <iterator>
#include <utility>

#include "service/routing/registry_state.h"
#include "service/table/places.h"

namespace scrimp::service {

TargetHealth Registry::State::cache_health(const Application& application, const Endpoint& endpoint,
                                           const Condition& announced,
                                           const Observation& seen) const {
    using enum TargetHealth;
    if (is_node_stopping(announced)) return Silent;
    // A finding counts even if the backend stays in rotation because it is the last one.
    const Condition& condition = condition_that_counts(announced, seen);
    if (condition.state == Availability::Draining || condition.state == Availability::Maintenance)
        return TakenOut;
    if (condition.state == Availability::Initial) return Unproven;
    std::optional<VisitFinding> visit;
    if (!visit_findings.empty()) {
        const auto found = visit_findings.find({application.name.folded(), endpoint});
        if (found != visit_findings.end()) visit = found->second;
    }
    if (condition.state == Availability::Healthy) {
        if (visit == VisitFinding::Fails) return Failing;
        return visit == VisitFinding::Hangs ? Silent : Healthy;
    }
    if (!condition.reason.starts_with(reason::timeout)) return Failing;
    return visit == VisitFinding::Slow ? Unproven : Silent;
}

void Registry::State::settle_caches(RoutingTable& next, TableBuild& build) {
    if (!policy.has_cache || is_simulated) return next.offline.clear();
    // A balancer that has lost guards cannot know which sites are public.
    if (lost_guards) next.offline.clear();
    const auto is_member = [this](const std::string& shown_name) {
        return std::ranges::any_of(backends, [&shown_name](const auto& each) {
            return each.second.shown_name == shown_name;
        });
    };
    const auto is_guarded = [this](const Application& application) {
        return std::ranges::any_of(SiteKey::all_of(application), [this](const SiteKey& site) {
            return sites.at(site).has_rule();
        });
    };
    const auto is_away = [&](const Application& application) {
        return !lost_guards && is_vacant(application) && stays_public(next, application);
    };
    caches.update(next, std::move(build.targets), {is_member, is_guarded, is_away});
}

bool Registry::State::is_vacant(const Application& application) const {
    return std::ranges::all_of(SiteKey::all_of(application), [&](const SiteKey& site) {
        return std::ranges::any_of(vacant, [&](const SiteRecord& each) {
            return each.application.name == application.name && !each.maintenance &&
                   SiteKey::first_of(each.application) == site;
        });
    });
}

bool Registry::State::stays_public(const RoutingTable& next, const Application& application) const {
    std::vector<Application> parts = with_rules("", application);
    if (auto changed = apply_changes({&application, 1}, sites))
        std::ranges::move(changed->applications, std::back_inserter(parts));
    return std::ranges::all_of(parts, [&](const Application& part) {
        const auto has_own_place = [&](const Domain& domain) {
            return has_place(next, part, domain);
        };
        return is_cacheable(part) || (serves_around(application, part) &&
                                      std::ranges::all_of(part.domains, has_own_place));
    });
}

void Registry::seed_caches(std::uint64_t random) {
    state_->caches.seed(random);
}

void Registry::set_visit_findings(Instant now, VisitFindings findings) {
    advance(state_->latest, now);
    if (findings == state_->visit_findings) return;
    state_->visit_findings = std::move(findings);
    state_->schedule_rebuild(now);
}

void Registry::keep_caches(Instant now, const std::set<std::uint64_t>& epochs) {
    advance(state_->latest, now);
    SiteCaches& caches = state_->caches;
    const auto is_other = [&](const Application& each) {
        return !epochs.contains(caches.records().at(each).epoch);
    };
    if (caches.purge(is_other) > 0) state_->rebuild();
}

std::size_t Registry::purge(Instant now, std::string_view subject, const std::string& member) {
    advance(state_->latest, now);
    if (state_->rebuild_at != never) state_->rebuild();
    const std::size_t purged = state_->caches.purge([&](const Application& each) {
        return is_called(each, subject) && (member.empty() || state_->may_announce(member, each));
    });
    state_->rebuild();
    return purged;
}

}  // namespace scrimp::service

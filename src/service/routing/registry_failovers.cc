// Connects a Registry to its Failovers: applies their decisions to the table, and passes on the
// records of other balancers.
#include <algorithm>

#include "base/strings.h"
#include "service/routing/registry_state.h"

namespace scrimp::service {

void Registry::State::settle_failovers(TableBuild& build) {
    // A simulation asks who could reach which backend, so it routes to both groups.
    if (is_simulated) return;
    const auto member_since = [this](const std::string& name) {
        const auto known = backends.find(name);
        return known == backends.end() ? std::nullopt : std::optional(known->second.since);
    };
    std::set<std::string> incomplete;
    for (const auto& [name, backend] : backends) {
        // After a restart, even this balancer's own address has to be verified again.
        const bool is_unverified = !backend.confirmed || addresses.refusal(name) == std::string();
        if (!backend.complete || is_unverified) incomplete.insert(name);
    }
    failovers.set_incomplete(std::move(incomplete));
    failovers.update(latest, build.candidates, history.config().failback_delay, member_since);
    shifts_at = std::min(shifts_at, failovers.next_change());
    for (auto& claim : build.builder.claims()) failovers.adjust(*claim.application, claim.fitness);
    for (const FailoverRecord* const record : failovers.without_primary()) {
        const std::string& primary = build.names.emplace_back(printable(record->primary_member));
        for (const Application& each : effective_applications(record->guards, sites)) {
            const Application& guarded = build.applications.emplace_back(each);
            // Unlike the rule of another backend that is gone, it also limits the standby's rules.
            for (const Application* const part : parts_of("", guarded, build)) {
                build.builder.add_gap_rule({part, &primary});
            }
        }
    }
}

void Registry::handle_failovers(Instant now, const std::string& balancer,
                                std::vector<FailoverRecord> records) {
    State& state = *state_;
    advance(state.latest, now);
    std::erase_if(records,
                  [&](const auto& each) { return !state.may_announce(balancer, each.place); });
    if (state.failovers.handle_peer(now, balancer, records)) state.schedule_rebuild(now);
}

bool Registry::handle_write(Instant now, const InstanceKey& instance) {
    if (!state_->failovers.handle_write(instance)) return false;
    advance(state_->latest, now);
    state_->schedule_rebuild(now);
    return true;
}

void Registry::handle_standby_check(Instant now, const StandbyCheck& check) {
    advance(state_->latest, now);
    if (state_->failovers.handle_check(now, check)) state_->schedule_rebuild(now);
}

std::set<Endpoint> Registry::unproven_standbys() const {
    return state_->failovers.unproven_standbys();
}

Result<std::size_t> Registry::fail_back(Instant now, std::string_view subject,
                                        const std::string& member) {
    State& state = *state_;
    advance(state.latest, now);
    if (state.rebuild_at != never) state.rebuild();
    const auto matches = [subject](const FailoverRecord& each) {
        return is_called(each.place, subject);
    };
    for (const FailoverRecord& each : state.failovers.records()) {
        if (matches(each) && !member.empty() && !state.may_announce(member, each.place))
            return fail("this node is not allowed to serve the site");
    }
    Result<std::size_t> found = state.failovers.fail_back(matches);
    state.rebuild();
    return found;
}

bool Registry::may_be_restarting(const std::string& member_name) const {
    const auto known = state_->backends.find(member_name);
    if (known == state_->backends.end()) return false;
    const Announcement& announcement = known->second.in_force();
    return std::ranges::any_of(announcement.applications, [&](const Application& each) {
        return is_node_stopping(condition_of(announcement.conditions, each)) &&
               state_->failovers.covers(each);
    });
}

}  // namespace scrimp::service

#include "service/upstreams/upstream_health.h"

#include <optional>

namespace scrimp::service {

void UpstreamHealth::update(Instant now, const Members& members,
                            const MaintenanceList& maintenance) {
    history.prune(now, [&members](const std::string& name) {
        const AnnouncedBackend* const backend = members.find(name);
        return backend == nullptr ? nullptr : &backend->in_force();
    });
    slow.begin_table(now);
    for (const auto& [name, backend] : members.backends) {
        const Announcement& announcement = backend.in_force();
        if (announcement.conditions.empty()) continue;
        for (const Application& each : announcement.applications) {
            if (has_timed_out(condition_of(announcement.conditions, each)) &&
                maintenance.find(backend.shown_name, each.name.text()) == nullptr &&
                slow.note_timeout({each.name.folded(), backend.endpoint_of(each)}))
                history.forgive(name, each.name.text(), each.application_port);
        }
    }
}

TargetHealth UpstreamHealth::of_target(const Application& application, const Endpoint& endpoint,
                                       const Condition& announced, const Observation& seen) const {
    using enum TargetHealth;
    if (is_node_stopping(announced)) return Silent;
    // A finding counts even if the backend stays in rotation because it is the last one.
    const Condition& condition = condition_that_counts(announced, seen);
    if (condition.state == Availability::Draining || condition.state == Availability::Maintenance)
        return TakenOut;
    if (condition.state == Availability::Initial) return Unproven;
    std::optional<VisitFinding> visit;
    if (!visits.empty()) {
        const auto found = visits.find({application.name.folded(), endpoint});
        if (found != visits.end()) visit = found->second;
    }
    if (condition.state == Availability::Healthy) {
        if (visit == VisitFinding::Fails) return Failing;
        return visit == VisitFinding::Hangs ? Silent : Healthy;
    }
    if (!condition.reason.starts_with(reason::timeout)) return Failing;
    return visit == VisitFinding::Slow ? Unproven : Silent;
}

}  // namespace scrimp::service

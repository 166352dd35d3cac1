#include "service/routing/balancer_start.h"

#include <algorithm>
#include <utility>

#include "service/application/access_control.h"
#include "service/routing/registry.h"
#include "service/table/guard_record.h"

namespace scrimp::service {
namespace {

bool has_any_guard(const RoutingTable& table) {
    const auto guards = [](const Application& each) { return has_guard(*each.options); };
    return std::ranges::any_of(table.routes, guards, &Route::application) ||
           std::ranges::any_of(table.closed, guards);
}

}  // namespace

BalancerStart::BalancerStart(std::int64_t unix_now, StartFacts facts)
    : settle_time_(facts.remembers_members ? remembered_table_settle : first_table_settle),
      proxy_has_text_(facts.proxy_has_text),
      is_text_destroyed_(facts.is_text_destroyed) {
    Result<RoutingTable> recorded = parse_guard_record(facts.guard_record);
    const bool is_recorded = recorded && !facts.is_record_outdated;
    if (recorded) served_ = *std::move(recorded);
    served_nothing_ = facts.remembers_members && facts.proxy_has_latest_generation && is_recorded &&
                      served_.routes.empty();

    RoutingMemory& routing = facts.routing;
    if (routing.is_incomplete) complete_from(served_, unix_now, routing);
    if (routing.lacks_changes && !is_recorded && facts.may_have_served_guards) {
        routing.lost_guards = {unix_now};
    } else if (routing.lacks_changes && has_any_guard(served_)) {
        routing.lost_guards = {unix_now, std::move(facts.guard_record)};
    }
    if (routing.lost_guards && !parse_guard_record(routing.lost_guards->record)) {
        routing.lost_guards->closes_all |= is_text_destroyed_;
        awaits_operator_ = !routing.lost_guards->closes_all;
    }
    if (facts.remembers_members || routing.lost_guards || !routing.records.sites.empty() ||
        !routing.records.rules.empty() || !routing.records.changes.empty())
        memory_ = std::move(routing);
}

void BalancerStart::begin(Instant now, bool has_routes) {
    phase_ = proxy_has_text_ ? Phase::Alone : Phase::Serving;
    // If all backends were already gone, waiting protects no site. It would only keep renewed
    // certificates from the proxy. A proxy cannot even start with a destroyed text.
    if (proxy_has_text_ && (is_text_destroyed_ || (served_nothing_ && !has_routes)))
        settled_at_ = now + confirmation_grace;
}

void BalancerStart::handle_met(Instant now) {
    met_at_ = std::min(met_at_, now);
    settle(now);
}

void BalancerStart::handle_table(Instant now) {
    has_new_table_ = true;
    if (probes_backends_) settle(now);
}

void BalancerStart::settle(Instant now) {
    if (phase_ != Phase::Alone) return;
    phase_ = Phase::Settling;
    settled_at_ = now + settle_time_;
}

void BalancerStart::handle_accepted() {
    awaits_operator_ = false;
}

void BalancerStart::handle_deadline(Instant now) {
    if (now < settled_at_) return;
    phase_ = Phase::Serving;
    settled_at_ = never;
}

std::optional<RollOut> BalancerStart::poll_action() {
    if (is_holding() || !std::exchange(has_new_table_, false)) return std::nullopt;
    return RollOut{};
}

}  // namespace scrimp::service

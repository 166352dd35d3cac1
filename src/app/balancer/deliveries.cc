#include "app/balancer/deliveries.h"

#include <utility>
#include <variant>

#include "admin/judgement/proxy_problems.h"
#include "service/table/lockouts.h"

namespace scrimp::app {

Deliveries::Deliveries(boost::asio::io_context& loop, RegistryDriver& routes, ProxyDriver& proxy,
                       const ConfigHistory& history, std::function<void()> moved)
    : routes_(routes),
      proxy_(proxy),
      history_(history),
      moved_(std::move(moved)),
      served_tables_(proxy.generator().reload_overlap),
      overlap_timer_(loop, [this](Instant now) { end_overlaps(now); }) {}

void Deliveries::handle_ended(const proxy::RolloutEnded& end, bool is_accepted) {
    if (is_accepted) {
        const proxy::RolloutView view = proxy_.rollout();
        const auto revision = view.serves_pinned ? std::nullopt : std::optional(end.revision);
        served_tables_.handle_accepted(runtime::now(), revision, end.generation,
                                       {take_served_table(), view.begun_at});
        end_overlaps(runtime::now());
    } else if (!end.goes_on) {
        served_tables_.handle_failed(
            end.revision, admin::failed_rollout_problem(proxy_.name(), proxy_.rollout().balancer,
                                                        end.cause, end.detail));
    }
}

void Deliveries::handle_moved() {
    for (Awaiting& each : std::exchange(awaiting_, {})) {
        const service::Delivery state = each.read();
        state.is_pending() ? awaiting_.push_back(std::move(each)) : each.then(state);
    }
}

void Deliveries::retry() {
    rule_store_.retry();
    if (!served_tables_.is_failing() || routes_.start().is_holding() || !history_.pinned().empty())
        return;
    // An attempt that is running may have failed before the operator removed the cause.
    proxy_.recheck();
    if (!served_tables_.has_failed()) return;
    served_tables_.handle_retry();
    proxy_.roll_out();
}

std::optional<std::uint64_t> Deliveries::served() const {
    return served_tables_.revision(proxy_condition());
}

service::Delivery Deliveries::delivery(std::optional<std::uint64_t> first) const {
    if (routes_.start().awaits_operator())
        return {service::Delivery::State::Stuck, admin::lost_guards_problem({}, true)};
    service::Delivery by_proxy = served_tables_.of_table(first, proxy_condition());
    if (!by_proxy.is_served()) return by_proxy;
    if (proxy_.awaits_relay())
        return service::pending_delivery("The proxy is preparing to remove Early Hints.");
    service::Delivery stored = rule_store_.delivery();
    stored.note = stored.is_served() ? by_proxy.note : "";
    return stored;
}

service::DeliveryReader Deliveries::watch() {
    routes_.arm_timer();
    retry();
    const service::Registry& registry = routes_.registry();
    return [this, &registry, first = registry.settled_revision()]() mutable -> service::Delivery {
        const service::BalancerStart& start = routes_.start();
        if (start.awaits_members() && !start.awaits_operator() && registry.table().routes.empty())
            return {.note = "the proxy keeps its configuration until a backend joins"};
        if (!first) first = registry.settled_revision();
        return delivery(first);
    };
}

service::DeliveryReader Deliveries::watch_pin(const std::string& generation) const {
    return
        [this, generation] { return served_tables_.of_generation(generation, proxy_condition()); };
}

void Deliveries::when_settled(std::function<void(const service::Delivery&)> then) {
    constexpr std::size_t awaiting_max = 64;
    if (awaiting_.size() == awaiting_max) awaiting_.pop_front();
    awaiting_.push_back({watch(), std::move(then)});
    moved_();
}

service::ProxyCondition Deliveries::proxy_condition() const {
    proxy::RolloutView view = proxy_.rollout();
    service::ProxyCondition condition{.balancer = view.balancer,
                                      .pinned = view.pinned,
                                      .serves_pinned = view.serves_pinned,
                                      .waits_for = routes_.start().is_holding()
                                                       ? "the backends to join"
                                                       : std::move(view.waits_for),
                                      .is_rechecking = view.is_rechecking};
    if (!view.pinned.empty()) {
        condition.pin = admin::pinned_problem(proxy_.name(), view.balancer, view.pinned);
    }
    if (proxy_.is_silent()) {
        condition.silence = admin::silent_proxy_problem(proxy_.name(), view.balancer);
    }
    return condition;
}

service::Replacement::Kind Deliveries::take_served_table() {
    using enum service::Replacement::Kind;
    const auto before = std::exchange(accepted_, proxy_.shared_served_table());
    if (!proxy_.generator().counts_old_workers) return Adds;
    // The same table gives another text if, for example, an .htaccess file has changed.
    if (!before || !accepted_ || before == accepted_) return Changes;
    if (service::tightens_guards(before, accepted_)) return TightensGuards;
    return proxy::only_adds(*before, *accepted_) ? Adds : Changes;
}

void Deliveries::end_overlaps(Instant now) {
    served_tables_.handle_deadline(now);
    overlap_timer_.arm(served_tables_.next_deadline());
    while (const auto action = served_tables_.poll_action()) {
        const auto* const check = std::get_if<service::CheckReplacedWorkers>(&*action);
        if (check == nullptr) {
            moved_();
            continue;
        }
        proxy_.find_replaced_workers(
            check->begun_at, check->accepted_at, [this](const ReplacedWorkers& found) {
                served_tables_.handle_workers(runtime::now(), found.take_requests,
                                              found.late_requests);
                end_overlaps(runtime::now());
            });
    }
}

}  // namespace scrimp::app

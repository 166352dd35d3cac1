// The part of a Balancer that drives service::ServedTables.
#include <utility>

#include "admin/judgement/proxy_problems.h"
#include "app/balancer/balancer.h"

namespace scrimp::app {

std::string Balancer::proxy_name() const {
    return generator_.serves_generation ? std::string(generator_.name) : "";
}

service::ProxyCondition Balancer::proxy_condition() const {
    proxy::RolloutView view = rollout();
    service::ProxyCondition condition{
        .balancer = view.balancer,
        .pinned = view.pinned,
        .serves_pinned = view.serves_pinned,
        .waits_for = holding_ ? "the backends to join" : std::move(view.waits_for),
        .is_rechecking = view.is_rechecking};
    if (!view.pinned.empty()) {
        condition.pin = admin::pinned_problem(proxy_name(), view.balancer, view.pinned);
    }
    if (is_proxy_silent()) {
        condition.silence = admin::silent_proxy_problem(proxy_name(), view.balancer);
    }
    return condition;
}

void Balancer::record_delivery(const proxy::RolloutEnded& end, bool is_accepted) {
    if (is_accepted) {
        proxy::RolloutView view = rollout_.view();
        left_out_ = std::move(view.left_out);
        const auto revision = view.serves_pinned ? std::nullopt : std::optional(end.revision);
        served_tables_.handle_accepted(runtime::now(), revision, end.generation);
        end_overlaps(runtime::now());
    } else if (!end.goes_on) {
        served_tables_.handle_failed(
            end.revision, admin::failed_rollout_problem(proxy_name(), rollout_.view().balancer,
                                                        end.cause, end.detail));
    }
}

void Balancer::end_overlaps(Instant now) {
    served_tables_.handle_deadline(now);
    overlap_timer_.arm(served_tables_.next_deadline());
    while (served_tables_.poll_action()) handle_moved();
}

void Balancer::retry() {
    rule_store_.retry();
    if (!served_tables_.is_failing() || holding_ || !history_.pinned().empty()) return;
    // An attempt that is running may have failed before the operator removed the cause.
    driver_.handle_recheck();
    if (!served_tables_.has_failed()) return;
    served_tables_.handle_retry();
    roll_out();
}

std::optional<std::uint64_t> Balancer::served() const {
    return served_tables_.revision(proxy_condition());
}

service::Delivery Balancer::delivery(std::optional<std::uint64_t> first) const {
    const service::Delivery by_proxy = served_tables_.of_table(first, proxy_condition());
    return by_proxy.is_served() ? rule_store_.delivery() : by_proxy;
}

service::DeliveryReader Balancer::watch() {
    timer_.arm(registry_.next_deadline());
    retry();
    return [this, first = registry_.settled_revision()]() mutable -> service::Delivery {
        if (holding_ && !stops_holding_ && registry_.table().routes.empty()) {
            return {.note = "the proxy keeps its configuration until a backend joins"};
        }
        if (!first) first = registry_.settled_revision();
        return delivery(first);
    };
}

service::DeliveryReader Balancer::watch_pin(const std::string& generation) const {
    return
        [this, generation] { return served_tables_.of_generation(generation, proxy_condition()); };
}

void Balancer::when_settled(std::function<void(const service::Delivery&)> then) {
    constexpr std::size_t awaiting_max = 64;
    if (awaiting_.size() == awaiting_max) awaiting_.pop_front();
    awaiting_.push_back({watch(), std::move(then)});
    handle_moved();
}

}  // namespace scrimp::app

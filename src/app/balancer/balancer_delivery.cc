// The part of a Balancer that drives service::ServedTables.
#include <utility>

#include "app/balancer/balancer.h"

namespace scrimp::app {

service::ProxyCondition Balancer::proxy_condition() const {
    proxy::RolloutView view = rollout();
    return {.pinned = std::move(view.pinned),
            .serves_pinned = view.serves_pinned,
            .is_silent = is_proxy_silent(),
            .waits_for = holding_ ? "the backends to join" : std::move(view.waits_for),
            .is_rechecking = view.is_rechecking};
}

void Balancer::record_delivery(const proxy::RolloutEnded& end, bool is_accepted) {
    if (is_accepted) {
        proxy::RolloutView view = rollout_.view();
        left_out_ = std::move(view.left_out);
        const auto revision = view.serves_pinned ? std::nullopt : std::optional(end.revision);
        served_tables_.handle_accepted(runtime::now(), revision, end.generation);
        end_overlaps(runtime::now());
    } else if (!end.goes_on) {
        served_tables_.handle_failed(end.revision, end.detail);
    }
}

void Balancer::end_overlaps(Instant now) {
    served_tables_.handle_deadline(now);
    overlap_timer_.arm(served_tables_.next_deadline());
    while (served_tables_.poll_action()) handle_moved();
}

void Balancer::retry() {
    rule_store_.retry();
    if (!served_tables_.has_failed() || holding_ || !history_.pinned().empty()) return;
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
            return {.reason = "the proxy keeps its configuration until a backend joins"};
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

#include "service/queries/served_tables.h"

#include <algorithm>
#include <utility>

#include "problems/proxy_kinds.h"

namespace scrimp::service {
namespace {

Delivery still_loading(const ProxyCondition& proxy) {
    return pending_delivery(proxy.balancer + " is still loading the change.");
}

Delivery served_unless_silent(const ProxyCondition& proxy) {
    return proxy.silence ? Delivery{Delivery::State::Stuck, proxy.silence} : Delivery{};
}

}  // namespace

void ServedTables::handle_accepted(Instant now, std::optional<std::uint64_t> revision,
                                   const std::string& generation) {
    failure_.reset();
    const Accepted& before = overlapping_.empty() ? served_ : overlapping_.back();
    // The same text again starts no new workers.
    const Instant served_at = before.generation == generation ? before.served_at : now + overlap_;
    overlapping_.push_back({revision, generation, served_at});
    handle_deadline(now);
}

void ServedTables::handle_failed(std::uint64_t revision, Problem problem) {
    failure_ = {revision, std::move(problem)};
}

void ServedTables::handle_retry() {
    if (failure_) failure_->is_retried = true;
}

void ServedTables::handle_deadline(Instant now) {
    while (next_deadline() <= now) {
        served_ = std::move(overlapping_.front());
        overlapping_.pop_front();
        actions_.add({});
    }
}

Instant ServedTables::next_deadline() const {
    return overlapping_.empty() ? never : overlapping_.front().served_at;
}

std::optional<std::uint64_t> ServedTables::revision(const ProxyCondition& proxy) const {
    const bool pin_overlaps =
        std::ranges::any_of(overlapping_, [](const Accepted& each) { return !each.revision; });
    return proxy.serves_pinned || pin_overlaps ? std::nullopt : served_.revision;
}

Delivery ServedTables::of_table(std::optional<std::uint64_t> first,
                                const ProxyCondition& proxy) const {
    using enum Delivery::State;
    if (proxy.pin) return {Stuck, proxy.pin};
    if (!first) return pending_delivery(proxy.balancer + " has not received the change yet.");
    if (proxy.is_rechecking) {
        if (failure_) return {Pending, failure_->problem};
        return pending_delivery(proxy.balancer + " is checking the change again.");
    }
    if (revision(proxy) >= first) return served_unless_silent(proxy);
    const bool is_accepted = !overlapping_.empty() && overlapping_.back().revision >= first;
    if (!is_accepted && failure_) {
        // The next attempt will probably fail in the same way, so the last failure is the cause.
        const bool is_stopped = proxy.silence && failure_->problem.is(problems::proxy_not_running);
        return {has_failed() && failure_->revision >= *first ? Stuck : Pending,
                is_stopped ? proxy.silence : failure_->problem};
    }
    if (proxy.waits_for.empty()) return still_loading(proxy);
    return pending_delivery(proxy.balancer + " is waiting for " + as_sentence(proxy.waits_for));
}

Delivery ServedTables::of_generation(const std::string& generation,
                                     const ProxyCondition& proxy) const {
    using enum Delivery::State;
    if (proxy.pinned != generation) {
        return {Refused,
                {&problems::config_pinned, proxy.balancer,
                 "Another command removed or replaced the pin before the proxy loaded it.",
                 "Repeat the command if you still want to roll back."}};
    }
    if (has_failed() && !proxy.is_rechecking) {
        Problem problem = failure_->problem;
        problem.fix = join_sentences(
            problem.fix, "The configuration stays pinned until you run `scrimplb config unpin`.");
        return {Stuck, std::move(problem)};
    }
    if (!overlapping_.empty() || served_.revision || served_.generation != generation) {
        return still_loading(proxy);
    }
    return served_unless_silent(proxy);
}

}  // namespace scrimp::service

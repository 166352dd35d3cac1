#include "service/queries/served_tables.h"

#include <algorithm>
#include <utility>

namespace scrimp::service {
namespace {

constexpr const char* proxy_is_loading = "the proxy is loading it";
constexpr const char* proxy_is_silent = "the proxy does not answer; start it on the balancer";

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

void ServedTables::handle_failed(std::uint64_t revision, std::string reason) {
    failure_ = {revision, std::move(reason)};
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
    if (!proxy.pinned.empty()) {
        return {Stuck, "the proxy is pinned to generation " + proxy.pinned +
                           "; on the balancer: scrimplb config unpin"};
    }
    if (!first) return {Pending, "the routing table does not have it"};
    if (proxy.is_rechecking) return {Pending, "the proxy is checking it again"};
    if (revision(proxy) >= first) {
        return proxy.is_silent ? Delivery{Stuck, proxy_is_silent} : Delivery{};
    }
    const bool is_accepted = !overlapping_.empty() && overlapping_.back().revision >= first;
    if (!is_accepted && has_failed() && failure_->revision >= *first) {
        return {Stuck, failure_->reason + "; correct that on the balancer, which tries again"};
    }
    if (!is_accepted && failure_) {
        return {Pending, "it is tried after this failure: " + failure_->reason};
    }
    return {Pending,
            proxy.waits_for.empty() ? proxy_is_loading : "it waits for " + proxy.waits_for};
}

Delivery ServedTables::of_generation(const std::string& generation,
                                     const ProxyCondition& proxy) const {
    using enum Delivery::State;
    if (proxy.pinned != generation) return {Refused, "another command has ended this pin"};
    if (has_failed()) {
        return {Stuck, failure_->reason + "; it stays pinned, and no change of the cluster " +
                           "reaches the proxy until 'scrimplb config unpin'"};
    }
    if (!overlapping_.empty() || served_.revision || served_.generation != generation) {
        return {Pending, proxy_is_loading};
    }
    return proxy.is_silent ? Delivery{Stuck, proxy_is_silent} : Delivery{};
}

}  // namespace scrimp::service

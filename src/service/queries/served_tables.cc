#include "service/queries/served_tables.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "problems/proxy_kinds.h"

namespace scrimp::service {
namespace {

constexpr Duration replaced_workers_interval = std::chrono::milliseconds{200};
/// The note about former guards is for the command that has tightened them.
constexpr Duration former_guards_note_time = std::chrono::seconds{10};

}  // namespace

Delivery ServedTables::still_loading(const ProxyCondition& proxy) const {
    const bool awaits_workers =
        !overlapping_.empty() && overlapping_.front().replacement.kind != Replacement::Kind::Adds;
    return pending_delivery(
        proxy.balancer + (awaits_workers ? " is moving open connections to the new configuration."
                                         : " is still loading the change."));
}

Delivery ServedTables::served_unless_silent(const ProxyCondition& proxy) const {
    if (proxy.silence) return {Delivery::State::Stuck, proxy.silence};
    if (former_guards_.empty()) return {};
    return {.note = "on " + proxy.balancer +
                    ", connections that were already open can pass the former guard " +
                    former_guards_};
}

void ServedTables::handle_accepted(Instant now, std::optional<std::uint64_t> revision,
                                   const std::string& generation, Replacement replacement) {
    failure_.reset();
    // An unrelated later command does not repeat the note.
    if (generation != served_.generation) former_guards_.clear();
    const Accepted& before = overlapping_.empty() ? served_ : overlapping_.back();
    // The same text again starts no new workers.
    overlapping_.push_back(before.generation == generation
                               ? Accepted{revision, generation, now, now}
                               : Accepted{revision, generation, now, now + overlap_, replacement});
    handle_deadline(now);
}

void ServedTables::handle_workers(Instant now, bool take_requests,
                                  const std::string& late_requests) {
    Accepted& first = overlapping_.front();
    first.due = take_requests ? now + replaced_workers_interval : now;
    if (take_requests) return;
    if (std::exchange(first.replacement, {}).kind == Replacement::Kind::TightensGuards) {
        former_guards_ = late_requests;
        former_guards_until_ = now + former_guards_note_time;
    }
    handle_deadline(now);
}

void ServedTables::handle_failed(std::uint64_t revision, Problem problem) {
    failure_ = {revision, std::move(problem)};
}

void ServedTables::handle_retry() {
    if (failure_) failure_->is_retried = true;
}

void ServedTables::handle_deadline(Instant now) {
    if (now >= former_guards_until_) {
        former_guards_.clear();
        former_guards_until_ = never;
    }
    while (!overlapping_.empty() && overlapping_.front().due <= now) {
        Accepted& first = overlapping_.front();
        if (first.replacement.kind != Replacement::Kind::Adds) {
            first.due = never;
            return actions_.add(
                CheckReplacedWorkers{first.replacement.begun_at, first.accepted_at});
        }
        served_ = std::move(first);
        overlapping_.pop_front();
        actions_.add(OverlapEnded{});
    }
}

Instant ServedTables::next_deadline() const {
    return std::min(former_guards_until_, overlapping_.empty() ? never : overlapping_.front().due);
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

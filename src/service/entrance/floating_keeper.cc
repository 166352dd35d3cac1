#include "service/entrance/floating_keeper.h"

#include <algorithm>
#include <chrono>

#include "base/backoff.h"

namespace scrimp::service {
namespace {

constexpr Backoff move_pauses{std::chrono::minutes{1}, std::chrono::hours{1}};
/// While the address is on its way to another balancer.
constexpr Duration moving_probe_period = std::chrono::seconds{1};
/// For this long after its start, a balancer may not know yet that it holds the address, or that
/// another balancer could take it.
constexpr Duration floating_start_longest = 2 * entrance_probe_longest;

}  // namespace

void FloatingKeeper::handle_facts(Instant now, const BalancerFacts& facts) {
    facts_ = facts;
    handle_deadline(now);
}

void FloatingKeeper::handle_probed(Instant now, const std::string& holder) {
    const Duration period = holder.empty() ? entrance_probe_longest : entrance_probe_period;
    const bool is_moving = is_leaving_ || offered_since_ != never;
    probes_.end(!holder.empty(), is_moving && !holder.empty() ? moving_probe_period : period);
    if (!holder.empty()) {
        holder_ = holder;
        failure_.clear();
    }
    handle_deadline(now);
}

void FloatingKeeper::handle_taken(Instant now, const std::string& failure) {
    is_taking_ = false;
    failure_ = failure;
    if (!failure.empty()) {
        paused_until_ = now + entrance_turn;
    } else {
        pause_ = move_pauses.after(now < paused_until_ + pause_ ? pause_ : Duration::zero());
        paused_until_ = now + pause_;
        holder_ = self_;
        probes_.forget();
        probes_.hurry(now);
        actions_.add(EntranceNotice{"this balancer has taken the floating address " + address_});
    }
    handle_deadline(now);
}

void FloatingKeeper::hand_over(Instant now) {
    is_leaving_ = true;
    give_up_at_ = now + floating_move_longest;
    probes_.hurry(now);
    handle_deadline(now);
}

void FloatingKeeper::handle_deadline(Instant now) {
    offered_since_ = gives_up_address(holder_) ? std::min(offered_since_, now) : never;
    if (is_due(now)) {
        is_taking_ = true;
        actions_.add(TakeAddress{});
    }
    if (probes_.begin(now)) actions_.add(ProbeAddress{address_});
    const bool has_successor = !std::ranges::includes(facts_.leaving, facts_.living);
    started_at_ = std::min(started_at_, now);
    const bool is_starting = now < started_at_ + floating_start_longest;
    const bool another_holds = !holder_.empty() && holder_ != self_;
    const bool waits = !another_holds && (is_starting || (holder_ == self_ && has_successor));
    if (give_up_at_ != never && (now >= give_up_at_ || !waits)) {
        give_up_at_ = never;
        actions_.add(HandedOver{});
    }
}

bool FloatingKeeper::is_due(Instant now) const {
    if (is_taking_ || is_leaving_ || !facts_.is_proxy_up || now < paused_until_) return false;
    const auto is_before_us = [this](const std::string& other) {
        const bool takes = other != holder_ && !gives_up_address(other);
        return takes && (other < self_ || !facts_.lack.empty());
    };
    const Duration wait = entrance_turn * std::ranges::count_if(facts_.living, is_before_us);
    if (offered_since_ != never) return now >= offered_since_ + wait;
    const Instant chance = probes_.last_chance(holder_ == self_ || facts_.living.contains(holder_));
    return chance != never && probes_.has_failed_after(std::max(chance + wait, paused_until_));
}

}  // namespace scrimp::service

#include "admin/judgement/outage_reporter.h"

#include <algorithm>
#include <utility>

#include "base/backoff.h"
#include "problems/cluster_kinds.h"
#include "text/text_format.h"

namespace scrimp::admin {
namespace {

/// A longer gap between two updates is a suspended or paused machine.
constexpr Duration sleep_shortest = std::chrono::seconds{15};
/// Backends claim in the order of their names, so that most never need to.
constexpr Duration claim_rank_delay = std::chrono::seconds{2};
constexpr std::size_t claim_ranks_max = 15;
constexpr Duration rejected_claim_pause = std::chrono::seconds{5};
constexpr Duration receiver_check_pause = std::chrono::seconds{10};
constexpr Backoff outage_message_backoff{std::chrono::seconds{10}, notify_interval};
/// Each exchange makes a message seem younger by the time in transit.
constexpr Duration message_transit_longest = std::chrono::seconds{2};
/// Limits ages from other nodes and from the state file, so that no arithmetic overflows.
constexpr std::chrono::milliseconds message_age_max = std::chrono::hours{24 * 3650};

}  // namespace

static void visit_fields(StructFields& json, OutageMessage& message) {
    json.required("down", message.is_down);
    json.required("age_ms", message.age_milliseconds);
}

void visit_fields(StructFields& json, OutageStatus& status) {
    json.unless_empty("last", status.last);
    json.optional("busy", status.is_busy);
}

void OutageReporter::update(Instant now, const OutageFacts& facts) {
    track_sleep(now, facts.unix_now);
    track_balancers(now, facts);
    const bool is_down = !connected_since_;
    const bool is_due = now >= std::max(message_due(facts), retry_at_);
    if (step_ == Step::Claimed) {
        step_ = is_due && attempts_down_ == is_down ? Step::Sending : Step::Idle;
        if (step_ == Step::Sending) actions_.add(SendMessage{alert(facts.delay)});
    }
    if (step_ != Step::Idle || now < retry_at_) return;
    if (is_due) {
        step_ = Step::Claiming;
        attempts_down_ = is_down;
        actions_.add(ClaimMessage{});
    } else if (!receiver_reached_at_ &&
               now + std::min(rejoin_time, facts.delay) >= outage_due(facts)) {
        step_ = Step::Checking;
        actions_.add(CheckReceiver{});
    }
}

/// The monotonic clock stops while a machine is suspended, so the wall clock is compared too.
void OutageReporter::track_sleep(Instant now, std::int64_t unix_now) {
    const std::chrono::seconds wall_gap{unix_now - std::exchange(unix_updated_at_, unix_now)};
    const std::optional<Instant> before = std::exchange(updated_at_, now);
    if (!before || (now - *before < sleep_shortest && wall_gap < sleep_shortest)) return;
    receiver_reached_at_.reset();
    if (outage_) outage_ = Outage{now, outage_->unix_began};
    if (connected_since_) connected_since_ = now;
}

void OutageReporter::track_balancers(Instant now, const OutageFacts& facts) {
    if (!facts.living.empty()) {
        balancers_ = facts.living;
        if (!connected_since_) {
            connected_since_ = now;
            receiver_reached_at_.reset();
            retry_at_ = Instant::min();
            retry_pause_ = {};
        }
        if (!outage_ || now - *connected_since_ < std::min(recovery_hold, facts.delay)) return;
        const bool is_missed = outage_->is_undeliverable &&
                               *connected_since_ - outage_->began >= facts.delay &&
                               (!last_ || last_->at < outage_->began);
        if (is_reported_down() || is_missed) ended_ = outage_;
        outage_.reset();
        return;
    }
    connected_since_.reset();
    if (balancers_.empty()) {
        if (facts.absent.empty()) return;  // This backend has never joined.
        for (const OfflineRow& row : facts.absent) balancers_.push_back(row.name);
        outage_ = Outage{now, std::ranges::max(facts.absent, {}, &OfflineRow::since).since};
    }
    if (!outage_) outage_ = Outage{now, facts.unix_now};
    outage_->length = std::max<Duration>(
        now - outage_->began,
        std::chrono::seconds{std::clamp<std::int64_t>(facts.unix_now - outage_->unix_began, 0,
                                                      message_age_max.count() / 1000)});
}

/// When the delay of an unreported outage ends; `never` if there is no such outage.
Instant OutageReporter::outage_due(const OutageFacts& facts) const {
    if (!outage_ || connected_since_ || is_reported_down()) return never;
    return std::max(outage_->began, last_ ? last_->at : outage_->began) + facts.delay;
}

Instant OutageReporter::message_due(const OutageFacts& facts) const {
    const Duration turn =
        static_cast<int>(std::min(facts.rank, claim_ranks_max)) * claim_rank_delay;
    if (connected_since_) {
        if (!is_reported_down() && !ended_) return never;
        return std::max(*connected_since_, last_ ? last_->at : *connected_since_) +
               std::min(recovery_hold, facts.delay) + turn;
    }
    const Instant due = outage_due(facts);
    if (due == never || !receiver_reached_at_) return never;
    return std::max(due, *receiver_reached_at_ + std::min(rejoin_time, facts.delay)) + turn;
}

Alert OutageReporter::alert(Duration delay) const {
    const std::string balancers = shortened_list(balancers_, 5);
    const bool is_one = balancers_.size() == 1;
    std::string text = name_;
    if (attempts_down_) {
        text += " has not been able to reach any balancer for " + rough_text(outage_->length) +
                ", so its sites are probably down. Check that " + balancers +
                (is_one ? " is" : " are") +
                " running and connected to the network. If so, run `scrimplb status` on " + name_ +
                ".";
        if (outage_->is_undeliverable) {
            text +=
                " An earlier attempt to send this message failed, so the network connection of " +
                name_ + " may have been down too.";
        }
    } else {
        text += (is_one ? " can reach the balancer " : " can reach the balancers ") + balancers +
                " again";
        // A backend that started during the outage does not know its length.
        text += ended_ && ended_->length + update_interval >= delay
                    ? " after " + rough_text(ended_->length) + "."
                    : ".";
        if (!is_reported_down()) {
            text +=
                " It could not send notifications during that time either, so its own network "
                "connection was probably down.";
        }
    }
    return {.key = "balancers",
            .is_bad = attempts_down_,
            .text = text,
            .code = std::string(problems::no_balancer.code)};
}

void OutageReporter::handle_checked(Instant now, bool is_reachable) {
    step_ = Step::Idle;
    if (!outage_ || connected_since_) return;
    if (is_reachable) {
        receiver_reached_at_ = now;
        return;
    }
    outage_->is_undeliverable = true;
    retry_at_ = now + receiver_check_pause;
}

void OutageReporter::handle_claimed() {
    step_ = Step::Claimed;
}

void OutageReporter::handle_sent(Instant now, bool is_delivered) {
    step_ = Step::Idle;
    receiver_reached_at_.reset();
    if (is_delivered) {
        record({attempts_down_, now});
        return actions_.add(AnnounceMessage{});
    }
    if (outage_ && attempts_down_) outage_->is_undeliverable = true;
    retry_pause_ = outage_message_backoff.after(retry_pause_);
    retry_at_ = now + retry_pause_;
}

void OutageReporter::handle_status(Instant now, const OutageStatus& status) {
    if (status.is_busy) retry_at_ = std::max(retry_at_, now + rejected_claim_pause);
    if (!status.last) return;
    const std::chrono::milliseconds age{
        std::clamp<std::int64_t>(status.last->age_milliseconds, 0, message_age_max.count())};
    const Delivered message{status.last->is_down, now - age};
    const bool may_be_same = last_ && last_->is_down == message.is_down;
    if (!last_ || message.at > last_->at + (may_be_same ? message_transit_longest : Duration()))
        record(message);
}

OutageStatus OutageReporter::handle_claim(Instant now, const std::string& from,
                                          const OutageStatus& claim) {
    const bool is_claiming = step_ == Step::Claiming || step_ == Step::Claimed;
    handle_status(now, {claim.last, is_claiming && from < name_});
    OutageStatus response = status(now);
    response.is_busy = step_ == Step::Sending || (is_claiming && name_ < from);
    return response;
}

OutageStatus OutageReporter::status(Instant now) const {
    if (!last_) return {};
    const auto age = std::chrono::duration_cast<std::chrono::milliseconds>(now - last_->at);
    return {OutageMessage{last_->is_down, age.count()}};
}

void OutageReporter::record(Delivered message) {
    if (!message.is_down && ended_ && (is_reported_down() || message.at >= ended_->began))
        ended_.reset();
    last_ = message;
    retry_pause_ = {};
    actions_.add(StoreMessage{});
}

}  // namespace scrimp::admin

#include "service/queries/deliveries.h"

#include <algorithm>
#include <utility>

#include "base/backoff.h"
#include "base/strings.h"
#include "problems/catalogue.h"
#include "problems/proxy_kinds.h"
#include "service/queries/balancer_list.h"

namespace scrimp::service {
namespace {

/// Most announcements are served by then, so one question is enough.
constexpr Duration announcement_latency = std::chrono::milliseconds{300};
constexpr Backoff awaited_pauses{std::chrono::milliseconds{25}, std::chrono::milliseconds{100}};
constexpr Backoff pending_pauses{std::chrono::milliseconds{500}, std::chrono::seconds{2}};
/// In case a balancer's news was lost.
constexpr Duration settled_pause = std::chrono::seconds{15};
constexpr Duration waiting_lease = std::chrono::seconds{1};
/// A probe of a machine that is off takes its whole timeout, so the steps of one verb share it.
constexpr Duration offline_finding_keep = std::chrono::seconds{10};
/// Each is probed by every command. Beyond this, the one that went first is forgotten.
constexpr std::ptrdiff_t gone_balancers_max = 16;

/// `cause` continues a sentence that begins with the balancer's name.
Problem balancer_problem(const ProblemKind& kind, const std::string& balancer,
                         const std::string& cause, std::string fix = "") {
    return {&kind, printable(balancer), printable(balancer) + " " + cause, std::move(fix)};
}

std::string status_fix(const std::string& balancer) {
    return "Run `scrimplb status` on " + printable(balancer) + ".";
}

}  // namespace

Deliveries::Deliveries(const std::string& self) {
    if (!self.empty()) balancers_.emplace(self, Peer{});
}

void Deliveries::handle_event(Instant now, const swim::MemberEvent& event) {
    const swim::Profile& profile = *event.member.profile;
    if (event.change == swim::Change::Left || event.change == swim::Change::Failed) {
        return handle_gone(now, profile.name);
    }
    const std::optional<bool> answers = answering_balancer(event);
    if (!answers) return handle_forgotten(profile.name);
    // The proxy at that address is this balancer's now.
    std::erase_if(balancers_, [&profile](const auto& each) {
        return each.second.kind == Kind::Gone && each.second.address.ip == profile.endpoint.ip;
    });
    const Kind kind = !*answers                                          ? Kind::Original
                      : decode_metadata(profile.metadata)->answers_calls ? Kind::Reports
                                                                         : Kind::Outdated;
    const auto [at, is_new] = balancers_.try_emplace(profile.name, Peer{});
    if (is_new || at->second.kind != kind) at->second = {.kind = kind};
    at->second.address = profile.endpoint;
    handle_news(now, profile.name);
}

void Deliveries::handle_absent(Instant now, const std::string& balancer, const Endpoint& address) {
    if (balancers_.try_emplace(balancer, Peer{.address = address}).second)
        handle_gone(now, balancer);
}

void Deliveries::handle_gone(Instant now, const std::string& balancer) {
    const auto found = balancers_.find(balancer);
    if (found == balancers_.end()) return;
    Peer& peer = found->second;
    peer = {.kind = Kind::Gone,
            .address = peer.address,
            .problem = peer.problem,
            .refused = peer.refused,
            .has_acknowledged = peer.has_acknowledged,
            .silent_since = std::min(peer.silent_since, now),
            .ask_at = peer.unserved_since == never && !peer.open ? never : now};
    const auto gone_since = [](const auto& each) {
        return each.second.kind == Kind::Gone ? each.second.silent_since : never;
    };
    const auto living = std::ranges::count(balancers_, never, gone_since);
    if (std::ssize(balancers_) - living > gone_balancers_max) {
        balancers_.erase(std::ranges::min_element(balancers_, {}, gone_since));
    }
}

void Deliveries::set_announced(Instant now, const ListDigest& digest) {
    is_announced_ = true;
    if (std::exchange(digest_, digest) == digest) return;
    for (auto& [name, peer] : balancers_) {
        const bool was_confirmed = std::exchange(peer.has_acknowledged, false);
        // A probe's finding holds for any announcement.
        if (peer.kind == Kind::Gone && !was_confirmed) continue;
        peer.delivery.reset();
        peer.pause = {};
        handle_news(now, name);
    }
}

void Deliveries::handle_news(Instant now, const std::string& balancer) {
    const auto found = balancers_.find(balancer);
    if (found == balancers_.end()) return;
    found->second.ask_at = std::min(found->second.ask_at, now + announcement_latency);
}

void Deliveries::handle_waiting(Instant now, Instant since) {
    command_at_ = std::max(command_at_, since);
    awaited_until_ = now + waiting_lease;
    for (auto& [name, peer] : balancers_) {
        if (is_fresh(peer, since) || peer.open) continue;
        peer.ask_at = std::min(peer.ask_at, now);
        peer.pause = {};
    }
}

void Deliveries::handle_dry_run() {
    for (auto& [name, peer] : balancers_) {
        if (peer.kind != Kind::Gone) continue;
        peer.known_at = Instant::min();
        peer.needs_probe = true;
    }
}

bool Deliveries::has_living() const {
    return std::ranges::any_of(balancers_,
                               [](const auto& each) { return each.second.kind != Kind::Gone; });
}

bool Deliveries::is_fresh(const Peer& peer, Instant since) const {
    if (!peer.delivery) return false;
    const bool is_offline = peer.kind == Kind::Gone && peer.delivery->is_served() && has_living();
    return peer.known_at + (is_offline ? offline_finding_keep : Duration{}) >= since;
}

void Deliveries::handle_deadline(Instant now) {
    for (auto& [name, peer] : balancers_) {
        if (is_announced_ && !peer.open && peer.ask_at <= now) ask(now, name, peer);
    }
}

Instant Deliveries::next_deadline() const {
    Instant next = never;
    for (const auto& [name, peer] : balancers_) {
        if (is_announced_ && !peer.open) next = std::min(next, peer.ask_at);
    }
    return next;
}

void Deliveries::ask(Instant now, const std::string& name, Peer& peer) {
    const bool wants_retry =
        std::exchange(peer.asked_at, now) < command_at_ && now < awaited_until_;
    peer.ask_at = never;
    if (peer.kind == Kind::Original) {
        return record(
            now, peer,
            {.note = printable(name) + " runs the original Scrimp LB, which cannot confirm it"});
    }
    if (peer.kind == Kind::Outdated)
        return record(now, peer, {Delivery::State::Stuck, problems::outdated_node_problem(name)});
    const bool needs_probe = std::exchange(peer.needs_probe, false);
    if (peer.kind == Kind::Gone && peer.has_acknowledged && !needs_probe)
        return record(now, peer, {});
    peer.open = digest_;
    actions_.add({peer.kind == Kind::Gone ? AskDelivery::Way::Probe : AskDelivery::Way::Call, name,
                  digest_, peer.address, wants_retry});
}

/// Null if no question is open, or if it was about an earlier announcement.
Deliveries::Peer* Deliveries::close_question(const std::string& balancer) {
    const auto found = balancers_.find(balancer);
    if (found == balancers_.end() || found->second.kind != Kind::Reports) return nullptr;
    return std::exchange(found->second.open, std::nullopt) == digest_ ? &found->second : nullptr;
}

/// Takes the result of the latest question, and plans the next.
void Deliveries::record(Instant now, Peer& peer, Delivery delivery) const {
    peer.known_at = peer.asked_at;
    peer.obstacle = {};
    peer.unserved_since = delivery.is_served() ? never : std::min(peer.unserved_since, now);
    if (delivery.is_served()) {
        peer.problem = {};
    } else if (!delivery.is_pending() ||
               (!peer.problem && now >= peer.unserved_since + delivery_overdue_after)) {
        peer.problem = delivery.problem;
    }
    if (delivery.is_pending()) {
        const bool hurries = now < awaited_until_ && peer.kind == Kind::Reports;
        peer.pause = (hurries ? awaited_pauses : pending_pauses).after(peer.pause);
        peer.ask_at = std::min(peer.ask_at, now + peer.pause);
    } else if (!delivery.is_served()) {
        peer.ask_at = std::min(peer.ask_at, now + settled_pause);
    }
    peer.delivery = std::move(delivery);
}

void Deliveries::record_silence(Instant now, Peer& peer, Problem problem) const {
    if (peer.has_acknowledged) {
        record(now, peer, {});
        peer.obstacle = std::move(problem);
        return;
    }
    peer.silent_since = std::min(peer.silent_since, peer.asked_at);
    const bool may_return = now < peer.silent_since + balancer_silence_longest;
    record(now, peer,
           {may_return ? Delivery::State::Pending : Delivery::State::Silent, std::move(problem)});
}

void Deliveries::handle_report(Instant now, const std::string& balancer, DeliveryReport report) {
    Peer* const peer = close_question(balancer);
    if (peer == nullptr) return;
    peer->silent_since = never;
    peer->refused = std::move(report.refused);
    if (report.has_warnings) peer->ask_at = std::min(peer->ask_at, now + settled_pause);
    peer->has_acknowledged = report.delivery.is_served();
    if (!peer->has_acknowledged) report.delivery.problem.subject = printable(balancer);
    record(now, *peer, std::move(report.delivery));
}

void Deliveries::handle_no_report(Instant now, const std::string& balancer) {
    Peer* const peer = close_question(balancer);
    if (peer == nullptr) return;
    peer->ask_at = std::min(peer->ask_at, now + settled_pause);
    record_silence(
        now, *peer,
        balancer_problem(problems::balancer_silent, balancer,
                         "does not respond, so it may not have applied the latest change.",
                         status_fix(balancer)));
}

void Deliveries::handle_probed(Instant now, const std::string& balancer, bool accepts) {
    const auto found = balancers_.find(balancer);
    if (found == balancers_.end() || found->second.kind != Kind::Gone) return;
    Peer& peer = found->second;
    peer.open.reset();
    peer.refused.clear();
    const std::string name = printable(balancer);
    if (accepts) {
        record_silence(
            now, peer,
            balancer_problem(
                problems::balancer_silent, balancer,
                "is offline, and its proxy still runs without the latest change.",
                "Run `systemctl start scrimplb` on " + name +
                    " (in a container, `docker compose up -d`), or stop the proxy there."));
    } else if (has_living()) {
        record(now, peer, {.note = name + " is offline, and gets the change when it returns"});
    } else {
        record_silence(
            now, peer,
            balancer_problem(
                problems::balancer_silent, balancer,
                "is offline or unreachable, so no balancer can apply the latest change.",
                "Check this machine's network connection, and that " + name + " is running."));
    }
}

bool is_in_scope(std::string_view application, const DeliveryScope& scope) {
    return !scope || std::ranges::any_of(*scope, [application](const std::string& name) {
        return application.empty() || equal_but_for_case(name, application);
    });
}

Delivery Deliveries::outcome(Instant since, const DeliveryScope& scope) const {
    if (balancers_.empty()) return {.note = "no balancer is known yet"};
    if (!is_announced_) return pending_delivery("The change has not been announced yet.");
    std::vector<Delivery> parts;
    for (const auto& [name, peer] : balancers_) {
        const auto refused = std::ranges::find_if(
            peer.refused, [&scope](const auto& each) { return is_in_scope(each.name, scope); });
        if (!is_fresh(peer, since)) {
            parts.push_back(
                {Delivery::State::Pending,
                 balancer_problem(problems::balancer_silent, name, "has not responded yet.")});
        } else if (peer.delivery->is_served() && refused != peer.refused.end()) {
            parts.push_back({Delivery::State::Refused, refused->problem});
        } else {
            parts.push_back(*peer.delivery);
        }
    }
    return combined(parts);
}

Delivery Deliveries::outcome_of_next_change(Instant since, const DeliveryScope& scope) const {
    std::vector<Delivery> parts = {outcome(since, scope)};
    for (const auto& [name, peer] : balancers_) {
        if (peer.obstacle) parts.push_back({Delivery::State::Silent, peer.obstacle});
    }
    return combined(parts);
}

std::vector<Problem> Deliveries::problems() const {
    std::vector<Problem> all;
    for (const auto& [name, peer] : balancers_) {
        if (peer.problem) all.push_back(peer.problem);
    }
    return all;
}

}  // namespace scrimp::service

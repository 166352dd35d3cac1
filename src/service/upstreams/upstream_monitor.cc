// How the monitor treats a member that the cluster doubts, or reports as dead:
//
//   doubt, suspicion ─► probe of the port ─┬─ answers ──► stays
//                                          ├─ refused ──► that application is out at once
//                                          └─ silence ──► the host is out, once the agent is
//                                                         suspected too, or at a second silence
//   death ─┬─ no port answers ──► the registry gets the event
//          └─ one answers ──────► the registry gets the event after agent_grace
//
// A member that leaves is treated like a dead one if it may be restarting and has a site with a
// standby. So a restart of the node causes no failover, but a reboot does when the port closes.
//
// A TCP connection tells nothing about a UDP application. It goes with its host: by the member's
// TCP ports, or, if it has none, by the cluster's report. A UDP port that refuses TCP shows that
// the host is up, and then agent_grace applies.
//
// All other events go to the registry at once. Members are probed only while the cluster has
// doubts; a missing member is probed until it is back. If a member that is announced as healthy
// does not answer, one port of every other member is probed at once, or of the next 256 if there
// are more. Backends of a rack fail together, and should leave the configuration in one change.
//
// The guard: silence may also mean that the balancer itself is cut off. The guard holds if more
// than unavailable_share_max of all upstreams, or all of them, would go within loss_window because
// of silence or the cluster's report alone. The upstreams then stay in rotation until they answer,
// until few enough are missing, or until they are proven to be gone (may_go):
//
//   silent for guard_hold ─► each of its applications answers elsewhere ─► silent again: gone
//   silent for guard_patience, while something answered all that time ───► gone
//
// The second proof is for applications that have no other backend. Without it, one of 1,500 storms
// of replacements ended with dead upstreams that stay for ever. Living members lose nothing by it:
// 32 were removed with it and without it.
//
// If nothing answers at all, nothing is proven, however long it lasts. A refused connection comes
// from the host itself, so the guard never holds it back. Nor does it hold back members that leave,
// drain or are in maintenance.
//
// Another machine: a port that answers while the agent is missing may be a stranger's. The gossip
// port tells an agent that is gone from one that the balancer cannot hear (may_be_another):
//
//   a lost port answers again ─► gossip port ─┬─ refused or silent ─► out at once, no grace
//                                             └─ answers ───────────► stays for rejoin_patience
//   agent_grace is over, the guard holds ─► gossip port refused ────► out
//
// A member whose address another member has is out at once (service/members/address_claims.h).
#include "service/upstreams/upstream_monitor.h"

#include <algorithm>

#include "base/backoff.h"
#include "base/strings.h"
#include "service/members/members.h"

namespace scrimp::service {
namespace {

/// The most ports of one member that are probed. They are enough to tell whether its host is up.
constexpr std::size_t ports_max = 16;
/// Probes of one member at a time. Each probe of a dead host lasts until its timeout, and a dead
/// rack must not fill the queue (runtime/drivers/port_prober.h). On a running host the next probe
/// follows at once.
constexpr std::size_t ports_at_once = 4;
/// The shortest time between two probes of a port. Forged doubts cost little, and a port that is
/// back is soon found.
constexpr Duration pause_min = std::chrono::seconds{1};
/// The longest time between two probes of a missing port or a silent host. The pause for a silent
/// host is an eighth of its silence so far, so that it is found soon after it is back.
constexpr Duration pause_max = std::chrono::seconds{8};
constexpr int silence_parts = 8;
/// The most members probed in one round, one connection each, all within a second. The next round
/// continues by name.
constexpr std::size_t others_probed_max = 256;
constexpr Duration probe_others_pause = std::chrono::seconds{5};

bool is_silence(PortAnswer answer) {
    return answer == PortAnswer::Silent || answer == PortAnswer::Unreachable;
}

/// The longest gap in answers that still counts as continuous: twice the longest time between two
/// rounds while a member is silent.
constexpr Duration answer_gap = std::chrono::seconds{30};

constexpr std::string_view kept_by_guard =
    "its route is kept, in case the balancer's own network is down";
constexpr std::string_view kept_by_grace =
    "kept for a while: its agent is dead, but its port answers";
constexpr std::string_view kept_with_host =
    "kept for a while: its agent is dead, but its host answers";

bool speaks_tcp(const Application& application) {
    return application.protocol != Protocol::Udp;
}

std::string_view reason_of(PortAnswer answer) {
    switch (answer) {
        case PortAnswer::Refused:
            return reason::refused;
        case PortAnswer::Unreachable:
            return reason::unreachable;
        default:
            return reason::timeout;
    }
}

}  // namespace

void UpstreamMonitor::handle_event(Instant now, const swim::MemberEvent& event) {
    const std::string& name = event.member.profile->name;
    switch (event.change) {
        case swim::Change::Left:
            if (!may_be_restarting_(name)) {
                actions_.add(PassEvent{event});
                suspects_.erase(name);
                break;
            }
            [[fallthrough]];
        case swim::Change::Failed:
            if (Suspect* const suspect = open(now, name, true, true)) {
                suspect->death = event;
                suspect->died_at = now;
                suspect->agent_endpoint = event.member.profile->endpoint;
                break;
            }
            actions_.add(PassEvent{event});
            break;
        case swim::Change::Suspected:
            actions_.add(PassEvent{event});
            if (Suspect* const suspect = open(now, name, true)) {
                suspect->suspected = true;
                suspect->agent_endpoint = event.member.profile->endpoint;
            }
            break;
        case swim::Change::Joined:
            // The member has restarted, so earlier findings no longer apply.
            close(name);
            actions_.add(PassEvent{event});
            break;
        case swim::Change::Recovered:
        case swim::Change::Updated:
            actions_.add(PassEvent{event});
            if (const auto known = suspects_.find(name); known != suspects_.end()) {
                known->second.suspected = false;
                known->second.death.reset();
                known->second.returned_at.reset();
                known->second.agent = {};
                known->second.probe_host_at = now;
            }
            break;
    }
    rebuild_verdicts(now);
}

void UpstreamMonitor::handle_doubt(Instant now, const std::string& member_name) {
    (void)open(now, member_name, false);
    rebuild_verdicts(now);
}

/// Starts or continues probing the member. Returns null if it has no ports to probe, so that its
/// events go to the registry at once.
UpstreamMonitor::Suspect* UpstreamMonitor::open(Instant now, const std::string& name,
                                                bool all_ports, bool is_dead) {
    const std::vector<Endpoint> endpoints = probed_endpoints(name);
    if (endpoints.empty()) {
        close(name);
        return nullptr;
    }
    // A firewall may let nothing but UDP pass, so silence is no reason to doubt a living agent.
    if (!is_dead && has_only_udp(name)) return nullptr;
    Suspect& suspect = suspects_[name];
    suspect.doubted = true;
    if (suspect.ports.empty()) suspect.ports[endpoints.front()].probe_at = now;
    for (auto& [endpoint, port] : suspect.ports) port.pause = pause_min;
    if (all_ports) widen(now, suspect, name);
    return &suspect;
}

bool UpstreamMonitor::has_only_udp(const std::string& name) const {
    return std::ranges::none_of(members_.applications_of(name), speaks_tcp);
}

/// Those of TCP applications. The others serve only a member that has none of these.
std::vector<Endpoint> UpstreamMonitor::probed_endpoints(const std::string& name) const {
    std::vector<Endpoint> endpoints = members_.endpoints_of(name);
    if (has_only_udp(name)) return endpoints;
    const auto applications = members_.applications_of(name);
    std::erase_if(endpoints, [&](const Endpoint& endpoint) {
        return std::ranges::none_of(applications, [&](const Application& application) {
            return speaks_tcp(application) && application.application_port == endpoint.port;
        });
    });
    return endpoints;
}

void UpstreamMonitor::widen(Instant now, Suspect& suspect, const std::string& name) {
    for (const Endpoint& endpoint : probed_endpoints(name)) {
        if (suspect.ports.size() >= ports_max) return;
        const auto [port, is_new] = suspect.ports.try_emplace(endpoint);
        if (is_new) port->second.probe_at = now;
    }
}

/// Stops probing the member and withdraws what was reported about it.
void UpstreamMonitor::close(const std::string& name) {
    const auto known = suspects_.find(name);
    if (known == suspects_.end()) return;
    for (const auto& [endpoint, verdict] : known->second.reported) {
        actions_.add(UpstreamUp{name, endpoint});
    }
    suspects_.erase(known);
}

void UpstreamMonitor::probe_others(Instant now) {
    if (probed_others_at_ && now - *probed_others_at_ < probe_others_pause) return;
    probed_others_at_ = now;
    for (const std::string& name : members_.announcing(probed_up_to_, others_probed_max)) {
        if (!suspects_.contains(name)) {
            if (Suspect* const suspect = open(now, name, false)) suspect->is_new = false;
        }
        probed_up_to_ = name;
    }
}

/// Requests the probes that are due. On a silent host one port at a time is enough, a different one
/// each time, since a single port may be closed for good.
void UpstreamMonitor::probe_ports(Instant now, const std::string& name, Suspect& suspect) {
    while (Port* const port = next_port(now, suspect)) {
        port->is_probed = true;
        port->probed_at = now;
        suspect.doubted = false;
        const auto at =
            std::ranges::find(suspect.ports, port, [](auto& each) { return &each.second; });
        actions_.add(ProbePort{name, at->first, std::exchange(suspect.is_new, false)});
    }
}

/// The due port whose latest probe is the oldest, or null.
UpstreamMonitor::Port* UpstreamMonitor::next_port(Instant now, Suspect& suspect) {
    const bool silent = is_silent(suspect);
    if (silent && now < suspect.probe_host_at) return nullptr;
    std::size_t under_way = 0;
    Port* next = nullptr;
    for (auto& [endpoint, port] : suspect.ports) {
        under_way += port.is_probed ? 1U : 0U;
        if (port.is_probed || (!silent && now < port.probe_at)) continue;
        if (next == nullptr || port.probed_at < next->probed_at) next = &port;
    }
    return under_way < (silent ? 1 : ports_at_once) ? next : nullptr;
}

/// Requests a probe of the gossip port if the answer would decide something.
void UpstreamMonitor::probe_agent(Instant now, const std::string& name, Suspect& suspect) {
    Port& agent = suspect.agent;
    if (agent.is_probed || now < agent.probe_at || !has(suspect, PortAnswer::Open)) return;
    if (!suspect.returned_at && !is_past_grace(now, suspect)) return;
    agent.is_probed = true;
    actions_.add(ProbePort{.member_name = name,
                           .endpoint = suspect.agent_endpoint,
                           .is_urgent = awaits_agent(suspect),
                           .is_of_agent = true});
}

void UpstreamMonitor::note_agent(Instant now, Port& agent, PortAnswer answer) {
    if (!std::exchange(agent.is_probed, false)) return;  // It was asked before a change.
    agent.answer = answer;
    agent.silences = is_silence(answer) ? agent.silences + 1 : 0;
    agent.pause = Backoff{pause_min, pause_max}.after(agent.pause);
    // A first silence may be a lost packet, so probe again at once.
    agent.probe_at = agent.silences == 1 ? now : now + agent.pause;
}

void UpstreamMonitor::handle_probed(Instant now, const ProbePort& probe, PortAnswer answer) {
    const auto known = suspects_.find(probe.member_name);
    if (known == suspects_.end()) return;
    Suspect& suspect = known->second;
    if (probe.is_of_agent) {
        note_agent(now, suspect.agent, answer);
        return rebuild_verdicts(now);
    }
    const auto found = suspect.ports.find(probe.endpoint);
    if (found == suspect.ports.end()) return;
    const std::vector<Endpoint> endpoints = probed_endpoints(probe.member_name);
    if (!std::ranges::binary_search(endpoints, probe.endpoint)) {
        suspect.ports.erase(found);  // The member has another address or other applications.
        return rebuild_verdicts(now);
    }
    if (answer == PortAnswer::Refused && has_only_udp(probe.member_name)) {
        answer = PortAnswer::Open;  // By TCP. So the host is up.
    }
    Port& port = found->second;
    const bool was_silent = is_silent(suspect);
    const bool was_lost = was_silent || port.answer == PortAnswer::Refused;
    if (was_lost && answer == PortAnswer::Open && (suspect.suspected || suspect.death)) {
        suspect.returned_at = now;
        suspect.agent = {};
    }
    port.is_probed = false;
    port.answer = answer;
    port.silences = is_silence(answer) ? port.silences + 1 : 0;
    const bool is_urgent = suspect.suspected || suspect.death || answer == PortAnswer::Open;
    port.pause = is_urgent ? pause_min : Backoff{pause_min, pause_max}.after(port.pause);
    port.probe_at = now + port.pause;
    is_silence(answer) ? note_silence(now, suspect, port) : note_answer(now, probe, answer);
    if (was_silent && !is_silent(suspect)) {  // The host is back: probe its other ports.
        for (auto& [endpoint, other] : suspect.ports) {
            if (&other != &port) other.probe_at = now;
        }
    }
    if (answer != PortAnswer::Open) {
        widen(now, suspect, probe.member_name);
        if (guards_ || members_.is_announced_healthy(probe.member_name, probe.endpoint)) {
            probe_others(now);
        }
    }
    rebuild_verdicts(now);
}

void UpstreamMonitor::note_silence(Instant now, Suspect& suspect, Port& port) {
    if (port.silences == 1) port.silent_since = now;
    suspect.silent_at = port.probed_at;
    const Duration lasted = suspect.silent_since ? now - *suspect.silent_since : Duration::zero();
    suspect.probe_host_at = now + std::clamp(lasted / silence_parts, pause_min, pause_max);
    // A first silence may be a lost packet, so probe again at once.
    if (port.silences > 1 || suspect.silent_since) return;
    port.probe_at = now;
    suspect.probe_host_at = now;
}

void UpstreamMonitor::set_config(Instant now, const UpstreamMonitorConfig& config) {
    config_ = config;
    rebuild_verdicts(now);
}

void UpstreamMonitor::handle_blackout(Instant now) {
    while (!suspects_.empty()) close(suspects_.begin()->first);
    released_.clear();
    answered_.clear();
    answered_at_ = Instant::min();
    rebuild_verdicts(now);
}

/// Whether an operator has run `force-leave` for the dead member.
bool UpstreamMonitor::is_forgotten(const std::string& name, const Suspect& suspect) const {
    return suspect.death && members_.is_forgotten(name, suspect.died_at);
}

bool UpstreamMonitor::keeps_offline(const std::string& shown_name) const {
    return std::ranges::any_of(suspects_, [&](const auto& each) {
        return each.second.death && printable(each.first) == shown_name;
    });
}

void UpstreamMonitor::handle_deadline(Instant now) {
    rebuild_verdicts(now);
}

std::optional<UpstreamMonitorAction> UpstreamMonitor::poll_action() {
    return actions_.take();
}

Instant UpstreamMonitor::next_deadline() const {
    Instant next = never;
    for (const auto& [name, suspect] : suspects_) {
        std::size_t under_way = 0;
        Instant probe_host_at = never;
        for (const auto& [endpoint, port] : suspect.ports) {
            under_way += port.is_probed ? 1U : 0U;
            if (!port.is_probed) probe_host_at = std::min(probe_host_at, port.probe_at);
        }
        const bool silent = is_silent(suspect);
        if (silent) probe_host_at = suspect.probe_host_at;
        // At the limit, the next result comes first.
        if (under_way < (silent ? 1 : ports_at_once)) next = std::min(next, probe_host_at);
        // While the guard holds, the next probe is soon enough.
        if (suspect.death && !guards_) next = std::min(next, suspect.died_at + config_.agent_grace);
    }
    if (guards_ && !released_.empty()) next = std::min(next, released_.front().first + loss_window);
    return next;
}

bool UpstreamMonitor::has(const Suspect& suspect, PortAnswer answer) {
    return std::ranges::any_of(suspect.ports,
                               [&](const auto& each) { return each.second.answer == answer; });
}

/// Whether the host has not answered at all, often enough to count. One silence is enough if the
/// cluster suspects the member too.
bool UpstreamMonitor::is_silent(const Suspect& suspect) {
    if (has(suspect, PortAnswer::Open) || has(suspect, PortAnswer::Refused)) return false;
    const int enough = suspect.suspected || suspect.death ? 1 : 2;
    return std::ranges::any_of(suspect.ports,
                               [&](const auto& each) { return each.second.silences >= enough; });
}

/// Whether a port that has not been probed yet may still decide.
bool UpstreamMonitor::is_unclear(const Suspect& suspect) {
    return !is_silent(suspect) && !has(suspect, PortAnswer::Open) &&
           std::ranges::any_of(suspect.ports,
                               [](const auto& each) { return !each.second.answer.has_value(); });
}

/// Whether a lost port answers again, and it is not known yet whose it is.
bool UpstreamMonitor::awaits_agent(const Suspect& suspect) {
    const Port& agent = suspect.agent;
    return suspect.returned_at && has(suspect, PortAnswer::Open) &&
           (!agent.answer || agent.silences == 1);
}

/// Whether the ports that answer may be those of another machine.
bool UpstreamMonitor::may_be_another(Instant now, const Suspect& suspect) const {
    if (!has(suspect, PortAnswer::Open)) return false;
    const bool is_refused = suspect.agent.answer == PortAnswer::Refused;
    if (!suspect.returned_at) return is_refused && is_past_grace(now, suspect);
    return is_refused || suspect.agent.silences >= 2 ||
           now - *suspect.returned_at >= rejoin_patience;
}

/// Whether probing can stop: no new doubts, all ports answered, and the next probe is due.
bool UpstreamMonitor::is_over(Instant now, const Suspect& suspect) {
    if (suspect.doubted || suspect.suspected || suspect.death || !suspect.reported.empty())
        return false;
    bool is_time = suspect.ports.empty();
    for (const auto& [endpoint, port] : suspect.ports) {
        if (port.answer != PortAnswer::Open || port.is_probed) return false;
        is_time = is_time || now >= port.probe_at;
    }
    return is_time;
}

bool UpstreamMonitor::is_past_grace(Instant now, const Suspect& suspect) const {
    return suspect.death && now - suspect.died_at >= config_.agent_grace;
}

/// Whether only the application hangs: the port is silent, but its host answers on others.
bool UpstreamMonitor::is_hung(Instant now, const Port& port) {
    return port.silences >= 2 && now - port.silent_since >= guard_hold;
}

/// How many of the member's upstreams would go without proof that they are gone.
std::size_t UpstreamMonitor::blind_count(Instant now, const std::string& name,
                                         const Suspect& suspect) const {
    if (suspect.given_up || members_.addresses->is_displaced(name) || may_be_another(now, suspect))
        return 0;
    const bool is_forsaken = suspect.death && has(suspect, PortAnswer::Open);
    if (is_silent(suspect) || is_forsaken) return members_.applications_of(name).size();
    return static_cast<std::size_t>(std::ranges::count_if(suspect.ports, [&](const auto& each) {
        return each.second.silences >= 2 && !is_hung(now, each.second);
    }));
}

/// Records an answer, which proves that the balancer is not cut off.
void UpstreamMonitor::note_answer(Instant now, const ProbePort& probe, PortAnswer answer) {
    if (answered_at_ == Instant::min() || now - answered_at_ > answer_gap) answering_since_ = now;
    answered_at_ = now;
    if (answer != PortAnswer::Open) return;
    for (const Application& application : members_.applications_of(probe.member_name)) {
        if (application.application_port == probe.endpoint.port) {
            answered_[application.name.text()] = now;
        }
    }
}

/// Tracks the silence of a member, guarded or not. So a member proven to be gone stays out when the
/// guard starts to hold.
void UpstreamMonitor::weigh(Instant now, const std::string& name, Suspect& suspect) {
    if (!is_silent(suspect)) {
        suspect.silent_since.reset();
        suspect.others_answer.reset();
        suspect.given_up = false;
        return;
    }
    if (!suspect.silent_since) suspect.silent_since = now;
    const Instant from = *suspect.silent_since + guard_hold;
    if (!suspect.others_answer &&
        std::ranges::all_of(members_.applications_of(name), [&](const Application& application) {
            if (!speaks_tcp(application) && !has_only_udp(name)) return true;
            const auto answered = answered_.find(application.name.text());
            return answered != answered_.end() && answered->second >= from;
        })) {
        suspect.others_answer = now;
    }
    suspect.given_up = suspect.given_up || is_proven(now, suspect);
}

/// Whether the host is gone and the balancer is not cut off. Answers count only if they came after
/// the host fell silent and before its latest probe: in between, the network may have failed or
/// recovered.
bool UpstreamMonitor::is_proven(Instant now, const Suspect& suspect) const {
    if (suspect.others_answer && suspect.silent_at >= *suspect.others_answer) return true;
    return answered_at_ != Instant::min() && now - answered_at_ <= answer_gap &&
           now - std::max(*suspect.silent_since, answering_since_) >= guard_patience;
}

void UpstreamMonitor::turn_guard(Instant now) {
    while (!released_.empty() && now - released_.front().first >= loss_window) {
        released_.pop_front();
    }
    std::size_t left = members_.application_count();
    lost_ = 0;
    for (const auto& [name, suspect] : suspects_) {
        if (!is_forgotten(name, suspect)) lost_ += blind_count(now, name, suspect);
        if (suspect.given_up || is_forgotten(name, suspect))
            left -= members_.applications_of(name).size();
    }
    bool holds = false;
    if (lost_ > 0) {
        std::size_t gone = 0;
        for (const auto& [at, count] : released_) gone += count;
        holds = lost_ >= left ||
                (lost_ + gone) * 100 >
                    (left + gone) * static_cast<std::size_t>(config_.unavailable_share_max);
    }
    if (std::exchange(guards_, holds) != holds) actions_.add(GuardTurned{holds});
}

/// Whether the registry should get the death now.
bool UpstreamMonitor::may_go(Instant now, const std::string& name, const Suspect& suspect) const {
    if (!suspect.death) return false;
    if (is_forgotten(name, suspect)) return true;
    if (members_.addresses->is_displaced(name) || may_be_another(now, suspect)) return true;
    if (is_silent(suspect)) return !guards_ || suspect.given_up;
    if (is_past_grace(now, suspect)) return !guards_ || !has(suspect, PortAnswer::Open);
    if (is_unclear(suspect)) return false;
    return !has(suspect, PortAnswer::Open);
}

std::map<Endpoint, UpstreamMonitor::Verdict> UpstreamMonitor::verdicts_on(
    Instant now, const std::string& name, const Suspect& suspect) const {
    if (awaits_agent(suspect)) return suspect.reported;
    std::map<Endpoint, Verdict> verdicts;
    if (may_be_another(now, suspect)) {
        for (const Endpoint& endpoint : members_.endpoints_of(name)) {
            verdicts[endpoint] = {std::string(reason::node_missing), ""};
        }
        return verdicts;
    }
    const std::string guard(guards_ ? kept_by_guard : "");
    if (is_silent(suspect)) {
        const bool is_unreachable = !has(suspect, PortAnswer::Silent);
        const std::string why(is_unreachable ? reason::unreachable : reason::timeout);
        for (const Endpoint& endpoint : members_.endpoints_of(name)) {
            verdicts[endpoint] = {why, suspect.given_up ? "" : guard};
        }
        return verdicts;
    }
    // The answers of a displaced member come from another.
    const bool is_kept =
        suspect.death && has(suspect, PortAnswer::Open) && !members_.addresses->is_displaced(name);
    if (is_kept) {
        const std::vector<Endpoint> probed =
            has_only_udp(name) ? std::vector<Endpoint>() : probed_endpoints(name);
        for (const Endpoint& endpoint : members_.endpoints_of(name)) {
            if (std::ranges::binary_search(probed, endpoint)) continue;
            verdicts[endpoint] = {"", std::string(guards_ ? kept_by_guard : kept_with_host)};
        }
    }
    for (const auto& [endpoint, port] : suspect.ports) {
        if (port.answer == PortAnswer::Refused) {
            verdicts[endpoint] = {std::string(reason::refused), ""};
        } else if (port.silences >= 2) {
            verdicts[endpoint] = {std::string(reason_of(*port.answer)),
                                  is_hung(now, port) ? "" : guard};
        } else if (is_kept && port.answer == PortAnswer::Open && !has_only_udp(name)) {
            verdicts[endpoint] = {"", std::string(guards_ ? kept_by_guard : kept_by_grace)};
        }
    }
    return verdicts;
}

void UpstreamMonitor::report_verdicts(Instant now, const std::string& name, Suspect& suspect) {
    std::map<Endpoint, Verdict> verdicts = verdicts_on(now, name, suspect);
    for (const auto& [endpoint, verdict] : suspect.reported) {
        if (!verdicts.contains(endpoint)) actions_.add(UpstreamUp{name, endpoint});
    }
    for (const auto& [endpoint, verdict] : verdicts) {
        const auto before = suspect.reported.find(endpoint);
        if (before != suspect.reported.end() && before->second == verdict) continue;
        actions_.add(UpstreamDown{name, endpoint, verdict.reason, verdict.stays});
    }
    suspect.reported = std::move(verdicts);
}

/// Updates the guard, the reports and the probes from what is known now.
void UpstreamMonitor::rebuild_verdicts(Instant now) {
    std::erase_if(answered_,
                  [now](const auto& each) { return now - each.second > guard_patience; });
    for (auto& [name, suspect] : suspects_) {
        weigh(now, name, suspect);
    }
    turn_guard(now);
    for (auto at = suspects_.begin(); at != suspects_.end();) {
        auto& [name, suspect] = *at;
        if (may_go(now, name, suspect)) {
            report_verdicts(now, name, suspect);  // The registry then knows the reason.
            const std::size_t count = blind_count(now, name, suspect);
            if (count > 0) released_.emplace_back(now, count);
            actions_.add(PassEvent{*suspect.death});
            at = suspects_.erase(at);
            continue;
        }
        report_verdicts(now, name, suspect);
        if (is_over(now, suspect)) {
            at = suspects_.erase(at);
            continue;
        }
        probe_ports(now, name, suspect);
        probe_agent(now, name, suspect);
        ++at;
    }
}

}  // namespace scrimp::service

#include "service/queries/rotation_report.h"

#include <algorithm>
#include <array>
#include <set>
#include <string_view>
#include <utility>

#include "service/application/local.h"
#include "service/members/policy.h"
#include "service/table/guard_record.h"

namespace scrimp::service {
namespace {

/// After a restart, a deployment that has the turn has this time to say so.
constexpr Duration turns_settle = std::chrono::seconds{2};

bool is_routed(std::span<const Route> served, const UpstreamStatus& status) {
    const auto named = std::ranges::equal_range(
        served, status.application->name, {},
        [](const Route& route) -> const Name& { return route.application.name; });
    return std::ranges::any_of(named, [&](const Route& route) {
        return !route.is_held &&
               std::ranges::count(route.upstreams, status.endpoint, &Upstream::endpoint) > 0;
    });
}

bool is_asked_about(const UpstreamStatus& status, const std::string& member,
                    const std::string& instance) {
    return status.member_name == member &&
           (instance.empty() || instance_name(*status.application) == instance);
}

/// `pool`: the statuses of one route.
ApplicationReport report_others(Instant now, std::span<const UpstreamStatus> pool,
                                std::span<const Route> served, const std::string& member,
                                const std::string& instance) {
    ApplicationReport report;
    for (const UpstreamStatus& other : pool) {
        if (is_asked_about(other, member, instance)) continue;
        const Availability state = other.condition.state;
        if (other.member_name != member && report.other_machines.size() < reported_machines_max)
            report.other_machines.insert(other.member_name);
        // Another balancer's local application never receives requests from this balancer, so a
        // drain must not wait for it.
        if (other.condition.reason == reason::local) continue;
        // A deployment holds requests rather than use a backend in reserve.
        if (other.is_reserve) continue;
        ++report.others;
        if (state == Availability::Draining) {
            report.others_drain = true;
        } else if (state == Availability::Healthy && is_routed(served, other)) {
            ++report.others_serving;
        } else if (state != Availability::Maintenance &&
                   (state == Availability::Healthy || now - other.since < start_longest)) {
            report.starting = other.member_name;
        }
    }
    return report;
}

/// Returns an empty string if the proxy opens no connections for the application.
std::string connected_address(const Application& application, const Endpoint& endpoint) {
    if (application.protocol == Protocol::Udp || !application.options->folder.empty()) return "";
    return target_address(application, endpoint);
}

void mark_shared_targets(std::vector<ApplicationReport>& reports, std::span<const Route> served) {
    std::map<std::string, DrainedTarget*> targets;
    for (ApplicationReport& report : reports) {
        for (DrainedTarget& each : report.targets) targets.emplace(each.address, &each);
    }
    if (targets.empty()) return;
    for (const Route& route : served) {
        if (route.is_held) continue;
        for (const Upstream& each : route.upstreams) {
            const auto found = targets.find(connected_address(route.application, each.endpoint));
            if (found != targets.end()) found->second->is_shared = true;
        }
    }
}

}  // namespace

std::vector<ApplicationReport> report_applications(
    Instant now, std::span<const UpstreamStatus> statuses, std::span<const Route> served,
    const std::string& member, const std::string& application, const std::string& instance) {
    std::map<Name, ApplicationReport> reports;
    std::set<std::string> addresses{""};  // Each is listed once, and the empty one never.
    for (const UpstreamStatus& own : statuses) {
        if (own.member_name != member) continue;
        const Name& name = own.application->name;
        const bool gets_traffic = is_routed(served, own);
        if (!application.empty() && !equal_but_for_case(name.text(), application)) continue;
        if (!is_asked_about(own, member, instance)) continue;
        // Without a route, backends of one name may differ in their domains.
        const auto pool = std::ranges::equal_range(
            statuses, own.shown(),
            [](const Application& a, const Application& b) { return pool_order(a, b) < 0; },
            &UpstreamStatus::shown);
        const ApplicationReport others = report_others(now, pool, served, member, instance);
        const auto [at, is_new] = reports.try_emplace(name, others);
        ApplicationReport& report = at->second;
        const bool is_healthy = own.condition.state == Availability::Healthy;
        ApplicationReport worst = others.others_serving < report.others_serving ? others : report;
        worst.name = name.text();
        worst.gets_traffic = report.gets_traffic || gets_traffic;
        worst.is_healthy = report.is_healthy || is_healthy;
        worst.is_reserve = report.is_reserve || own.is_reserve;
        worst.can_hold = (is_new || report.can_hold) && can_hold_requests(*own.application);
        worst.targets = std::move(report.targets);
        const std::string address = connected_address(*own.application, own.endpoint);
        if (!gets_traffic && addresses.insert(address).second) {
            worst.targets.push_back({address, target_traffic(*own.application),
                                     passes_tls(*own.application),
                                     own.shown().options->concurrency_limit.has_value()});
        }
        report = std::move(worst);
    }
    std::vector<ApplicationReport> all;
    for (auto& [name, report] : reports) {
        // Only a deployment needs them, and a thousand lists would not fit into an answer.
        if (application.empty()) report.other_machines.clear();
        all.push_back(std::move(report));
    }
    mark_shared_targets(all, served);
    return all;
}

static std::string_view name_of(TurnWish wish) {
    constexpr std::array names{"", "wait", "take", "keep", "finish", "stop-all"};
    return names[static_cast<std::size_t>(wish)];
}

void visit_fields(StructFields& json, RotationRequest& request) {
    json.required("application", request.application);
    json.named("wish", request.wish, TurnWish::StopAll);
    json.required("ticket", request.ticket);
    json.unless_empty("instance", request.instance);
}

static void visit_fields(StructFields& json, ApplicationReport& report) {
    json.required("name", report.name);
    json.required("gets-traffic", report.gets_traffic);
    json.required("healthy", report.is_healthy);
    json.required("others", report.others);
    json.required("others-serving", report.others_serving);
    json.required("others-drain", report.others_drain);
    json.required("starting", report.starting);
    json.required("connections", report.connections);
    json.unless_empty("long-lived", report.long_lived);
    json.unless_empty("undecided", report.undecided);
    json.unless_empty("reserve", report.is_reserve);
    json.unless_empty("can-hold", report.can_hold);
    json.unless_empty("other-machines", report.other_machines, {.entries = reported_machines_max});
}

void visit_fields(StructFields& json, RotationReport& report) {
    json.required("granted", report.turn.is_granted);
    json.required("holder", report.turn.holder);
    json.required("stopped-by", report.turn.stopped_by);
    json.unless_empty("applications", report.applications);
    bool has_counts = true;  // Version 0.6.0 requires this member.
    json.optional("has-counts", has_counts);
    json.unless_empty("count-error", report.count_error, {FieldLimits::Text::Escaped});
}

RotationReport Turns::report(Instant now, const RotationFacts& facts, const std::string& member,
                             const RotationRequest& request) {
    RotationReport made{report_applications(now, facts.statuses, facts.served, member,
                                            request.application, request.instance)};
    const bool is_deployment = request.wish != TurnWish::None && made.applications.size() == 1;
    for (ApplicationReport& each : made.applications) {
        if (facts.is_proxy_silent) each.gets_traffic = false;
        each.can_hold = each.can_hold && facts.holds_requests && is_deployment;
    }
    if (!is_deployment) return made;
    const ApplicationReport& application = made.applications.front();
    const bool is_needed = application.is_last() && application.others > 0;
    made.turn = answer(now, member, request, facts.met_at <= now - turns_settle && !is_needed);
    return made;
}

Turn Turns::answer(Instant now, const std::string& member, const RotationRequest& request,
                   bool may_begin) {
    for (auto& [application, tickets] : tickets_) {
        std::erase_if(tickets, [now](const auto& each) { return each.second.until <= now; });
    }
    std::erase_if(tickets_, [](const auto& each) { return each.second.empty(); });
    if (request.wish == TurnWish::None) return {};
    auto& tickets = tickets_[lower(request.application)];
    Ticket& own = tickets[member];
    // A backend runs one deployment of an application at a time, so another number is a later one.
    if (own.number != request.ticket) own = {.number = request.ticket};
    own.until = now + turn_lease;
    if (request.wish == TurnWish::Finish || request.wish == TurnWish::StopAll) {
        tickets.erase(member);
        for (auto& [other, ticket] : tickets) {
            if (request.wish == TurnWish::StopAll) ticket.stopped_by = member;
        }
        return {};
    }
    Turn turn{.stopped_by = own.stopped_by};
    for (const auto& [other, ticket] : tickets) {
        if (ticket.has_turn && other != member) turn.holder = other;
    }
    const bool is_free = turn.holder.empty() && turn.stopped_by.empty() && may_begin;
    own.has_turn = request.wish == TurnWish::Keep || (request.wish == TurnWish::Take && is_free);
    turn.is_granted = own.has_turn;
    return turn;
}

}  // namespace scrimp::service

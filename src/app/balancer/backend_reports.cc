#include "app/balancer/backend_reports.h"

#include <algorithm>

#include "runtime/host/socket_table.h"

namespace scrimp::app {
namespace {

/// After a restart, a deployment that has the turn has this time to say so.
constexpr Duration turns_settle = std::chrono::seconds{2};

}  // namespace

BackendReports::BackendReports(Balancer& balancer, runtime::PeerCalls& calls)
    : balancer_(balancer) {
    calls.serve(service::rotation_topic,
                [this](const auto& from, const Json& body, const auto& reply) {
                    if (!balancer_.registry().knows(from)) return;
                    reply(rotation_of(from, service::read_rotation_request(body)));
                });
    calls.serve(service::refusals_topic, [this](const auto& from, const Json&, const auto& reply) {
        if (balancer_.registry().knows(from)) reply(refusals_of(from));
    });
    balancer.set_refused([&calls](const std::string& member) {
        if (member != calls.self()) calls.call(member, service::refused_topic, {});
    });
}

Json BackendReports::rotation_of(const std::string& member,
                                 const service::RotationRequest& request) {
    const Instant now = runtime::now();
    const service::Registry& registry = balancer_.registry();
    const service::RoutingTable* const served = balancer_.served_table();
    // Only a table that this process has built names its upstreams.
    const bool is_known = served != nullptr && balancer_.served().has_value();
    service::RotationReport report{service::report_applications(
        now, registry.statuses(), (is_known ? *served : registry.table()).routes, member,
        request.application)};
    if (balancer_.is_proxy_silent()) {
        for (service::ApplicationReport& each : report.applications) each.gets_traffic = false;
    }
    if (request.wish == service::TurnWish::None || report.applications.size() != 1) {
        return service::rotation_json(report);
    }
    service::ApplicationReport& application = report.applications.front();
    // Proxies close idle connections to a backend that they no longer route to.
    for (const Endpoint& endpoint : application.unrouted) {
        application.connections += runtime::count_connections(endpoint).value_or(0);
    }
    const bool is_needed = application.is_last() && application.others > 0;
    const bool is_settled = balancer_.has_met_since(now - turns_settle);
    report.turn = turns_.answer(now, member, request, is_settled && !is_needed);
    return service::rotation_json(report);
}

Json BackendReports::refusals_of(const std::string& member) const {
    const service::Registry& registry = balancer_.registry();
    Json body{{"replaced", registry.replaced_guards(member)}};
    for (const service::Refusal& each : std::ranges::equal_range(registry.refusals(), member, {},
                                                                 &service::Refusal::member_name)) {
        body["refusals"].push_back({{"application", each.application}, {"reason", each.reason}});
    }
    return body;
}

}  // namespace scrimp::app

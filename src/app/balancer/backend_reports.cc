#include "app/balancer/backend_reports.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <utility>

#include "admin/judgement/backend_faults.h"
#include "admin/judgement/proxy_problems.h"
#include "base/strings.h"

namespace scrimp::app {

BackendReports::BackendReports(RegistryDriver& routes, ProxyDriver& proxy, Deliveries& deliveries,
                               runtime::PeerCalls& calls, const std::optional<Network>& tunnel,
                               bool holds_requests, RequestCounter::Sweep sweep)
    : routes_(routes),
      proxy_(proxy),
      deliveries_(deliveries),
      calls_(calls),
      tunnel_(tunnel),
      holds_requests_(holds_requests),
      requests_(proxy.generator().marks_long_lived, std::move(sweep)),
      responder_(calls.self(), routes.registry(),
                 [&deliveries](auto first) { return deliveries.delivery(first); }) {
    calls.serve(service::rotation_topic,
                [this](const auto& from, const Json& body, const auto& reply) {
                    const auto request = read_struct<service::RotationRequest>(body);
                    if (!request || !routes_.registry().members().knows(from)) return;
                    reply(struct_json(rotation_of(from, *request)));
                });
    calls.serve(service::refusals_topic,
                [this](const auto& from, const Json& body, const auto& reply) {
                    const auto request = read_struct<service::ReportRequest>(body);
                    if (!request || !routes_.registry().members().knows(from)) return;
                    asked_(from);
                    service::BackendReport report = refusals_of(from);
                    add_delivery(from, *request, report);
                    reply(struct_json(std::move(report)));
                });
    routes.set_refused(
        [this](const std::string& member) { calls_.call(member, service::refused_topic, {}); });
    routes.add_upstreams_listener([this](const auto& statuses) {
        update_faults(statuses);
        for (const std::string& member : responder_.take_changed()) {
            calls_.call(member, service::refused_topic, {});
        }
    });
}

void BackendReports::add_delivery(const std::string& member, const service::ReportRequest& request,
                                  service::BackendReport& report) {
    const auto digest = service::parse_digest(request.digest).value_or(service::ListDigest());
    for (const proxy::LeftOut& out : proxy_.left_out()) {
        const auto is_it = [&out](const service::Application& each) {
            return each.listen_port == out.listen_port &&
                   equal_but_for_case(each.name.text(), out.application);
        };
        if (std::ranges::none_of(routes_.registry().members().applications_of(member), is_it))
            continue;
        const Problem problem = admin::left_out_problem(admin::left_out_row(out), proxy_.name());
        report.left_out.push_back({out.application, problem});
    }
    if (request.is_new_command) {
        // The operator may have removed the cause on the balancer, and repeats the command.
        if (!report.left_out.empty()) proxy_.recheck();
        deliveries_.retry();
    }
    report.delivery = responder_.answer(member, digest, request.is_new_command);
}

void BackendReports::update_faults(const std::vector<service::UpstreamStatus>& statuses) {
    // What the proxy refuses is known only when a rollout has ended, which brings another call.
    const proxy::Phase phase = proxy_.rollout().phase;
    if (phase != proxy::Phase::Idle && phase != proxy::Phase::Waiting) return;
    std::vector<admin::FaultRow> faults =
        admin::backend_faults(proxy_.rollout().left_out, statuses, tunnel_);
    admin::StillServed still_served = admin::find_still_served(statuses);
    admin::add_evidence(statuses, evidence_, faults, still_served);
    std::vector<admin::FaultRow> changed;
    const auto replace = [&changed](auto& rows, std::vector<admin::FaultRow> current) {
        std::ranges::set_symmetric_difference(rows, current, std::back_inserter(changed));
        rows = std::move(current);
    };
    replace(faults_, std::move(faults));
    replace(withheld_, admin::withheld_applications(routes_.registry().plan(),
                                                    routes_.maintenance(), calls_.self()));
    std::set<std::string> members;
    for (const admin::FaultRow& each : changed) members.insert(each.node);

    const admin::StillServed served_before = std::exchange(still_served_, std::move(still_served));
    admin::StillServed served_changed;
    std::ranges::set_symmetric_difference(served_before, still_served_,
                                          std::inserter(served_changed, served_changed.end()));
    for (const auto& [member, application] : served_changed) members.insert(member);
    for (const std::string& member : members) calls_.call(member, service::refused_topic, {});
}

service::RotationReport BackendReports::rotation_of(const std::string& member,
                                                    const service::RotationRequest& request) {
    const Instant now = runtime::now();
    const service::Registry& registry = routes_.registry();
    const service::RoutingTable* const served = proxy_.served_table();
    // Only a table that this process has built names its upstreams.
    const bool is_known =
        served != nullptr && proxy_.is_served() && !proxy_.rollout().serves_pinned;
    const std::vector<service::UpstreamStatus>& statuses = registry.plan().upstreams;
    const service::RotationFacts facts{statuses, (is_known ? *served : registry.table()).routes,
                                       proxy_.is_silent(), routes_.start().met_at(),
                                       holds_requests_};
    service::RotationReport report = turns_.report(now, facts, member, request);
    // The same path on this machine is another socket.
    const auto is_remote_socket = [&](const service::DrainedTarget& target) {
        return member != calls_.self() && target.address.starts_with('/');
    };
    for (service::ApplicationReport& each : report.applications)
        std::erase_if(each.targets, is_remote_socket);
    requests_.count(now, request.ticket, report);
    return report;
}

service::BackendReport BackendReports::refusals_of(const std::string& member) const {
    const service::Registry& registry = routes_.registry();
    const auto refusals = std::ranges::equal_range(registry.plan().refusals, member, {},
                                                   &service::Refusal::member_name);
    service::BackendReport report{replaced_guards(registry.facts(), member),
                                  {refusals.begin(), refusals.end()}};
    for (const admin::FaultRow& each :
         std::ranges::equal_range(faults_, member, {}, &admin::FaultRow::node)) {
        report.faults.push_back(
            {each.application, each.application_port, each.problem, each.reason, each.is_blocked});
    }
    for (const admin::FaultRow& each :
         std::ranges::equal_range(withheld_, member, {}, &admin::FaultRow::node)) {
        report.withheld.push_back({.application = each.application, .problem = each.problem});
    }
    for (const auto& [backend, application] : still_served_) {
        if (backend == member) report.still_served.push_back(application);
    }
    return report;
}

}  // namespace scrimp::app

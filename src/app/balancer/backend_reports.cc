#include "app/balancer/backend_reports.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <utility>

#include "admin/judgement/words.h"
#include "base/strings.h"
#include "runtime/host/socket_table.h"

namespace scrimp::app {

std::vector<admin::FaultRow> backend_faults(const Balancer& balancer,
                                            const std::vector<service::UpstreamStatus>& statuses) {
    namespace reason = service::reason;
    std::map<std::pair<std::string, std::uint16_t>, std::string> left_out;
    for (const proxy::LeftOut& each : balancer.rollout().left_out) {
        left_out[{each.application, each.listen_port}] = each.reason;
    }
    std::set<admin::FaultRow> rows;
    for (const service::UpstreamStatus& each : statuses) {
        const std::string& node = each.member_name;
        const std::string& name = each.application->name.text();
        const std::string& why = each.condition.reason;
        const auto add = [&](const admin::Notice& notice, bool is_blocked) {
            rows.insert({node, name, each.endpoint.port, admin::notice_text(notice), is_blocked});
        };
        const auto out = left_out.find({name, each.application->listen_port});
        if (each.is_outlier || why == reason::only_local) {
            admin::UpstreamRow row{node, each.endpoint.text(), each.condition.state, why};
            row.is_outlier = each.is_outlier;
            add(admin::upstream_fault(name, row),
                !why.starts_with(reason::timeout) && !why.starts_with(reason::requests_fail));
        } else if (out != left_out.end()) {
            add(admin::left_out_notice({name, out->first.second, node, out->second}, "the proxy"),
                false);
        }
    }
    return {rows.begin(), rows.end()};
}

BackendReports::BackendReports(Balancer& balancer, runtime::PeerCalls& calls)
    : balancer_(balancer), calls_(calls) {
    calls.serve(service::rotation_topic,
                [this](const auto& from, const Json& body, const auto& reply) {
                    const auto request = read_struct<service::RotationRequest>(body);
                    if (!request || !balancer_.registry().knows(from)) return;
                    reply(struct_json(rotation_of(from, *request)));
                });
    calls.serve(service::refusals_topic,
                [this](const auto& from, const Json& body, const auto& reply) {
                    if (!balancer_.registry().knows(from)) return;
                    service::BackendReport report = refusals_of(from);
                    if (const auto request = read_struct<service::ReportRequest>(body)) {
                        add_delivery(from, *request, report);
                    }
                    reply(struct_json(std::move(report)));
                });
    balancer.set_refused(
        [this](const std::string& member) { calls_.call(member, service::refused_topic, {}); });
    balancer.set_upstreams_listener([this](const auto& statuses) {
        update_faults(statuses);
        report_changed_deliveries();
    });
}

/// This node's own announcement reaches its registry at once, and in another form.
std::optional<std::uint64_t> BackendReports::revision_with(
    const std::string& member, const service::ListDigest& digest) const {
    const service::Registry& registry = balancer_.registry();
    return member == calls_.self() ? registry.settled_revision()
                                   : registry.revision_with(member, digest);
}

void BackendReports::handle_moved() {
    const service::Registry& registry = balancer_.registry();
    const auto revision = registry.settled_revision();
    if (!revision || std::exchange(looked_at_, *revision) == *revision) return;
    auto before = std::exchange(upstreams_, {});
    for (const service::Route& route : registry.table().routes) {
        for (const service::Upstream& upstream : route.upstreams)
            ++upstreams_[upstream.member_name];
    }
    std::erase_if(asked_, [&registry](const auto& each) { return !registry.knows(each.first); });
    for (auto& [member, asked] : asked_) {
        const auto with = revision_with(member, asked.digest);
        // An application that was held back gets traffic without another announcement.
        if (!with || !asked.first || upstreams_[member] > before[member]) asked.first = with;
    }
}

void BackendReports::add_delivery(const std::string& member, const service::ReportRequest& request,
                                  service::BackendReport& report) {
    const auto digest = service::parse_digest(request.digest);
    if (!digest) return;
    const bool is_new_command = request.is_new_command;
    if (is_new_command) balancer_.retry();
    Asked& asked = asked_[member];
    // A reload of this node may change the balancer's own settings, too.
    const bool is_own_command = is_new_command && member == calls_.self();
    if (asked.digest != *digest || !asked.first || is_own_command) {
        asked = {*digest, revision_with(member, *digest)};
    }
    const service::Delivery delivery = balancer_.delivery(asked.first);
    asked.is_stuck = delivery.state == service::Delivery::State::Stuck;
    report.delivery = delivery;
    for (const proxy::LeftOut& out : balancer_.left_out()) {
        const auto is_it = [&out](const service::Application& each) {
            return each.listen_port == out.listen_port &&
                   equal_but_for_case(each.name.text(), out.application);
        };
        if (std::ranges::none_of(balancer_.registry().applications_of(member), is_it)) continue;
        const admin::Notice notice = admin::left_out_notice(
            {out.application, out.listen_port, member, out.reason}, "the proxy");
        report.left_out.push_back({out.application, admin::notice_text(notice)});
    }
}

/// Has the members ask again whose announcements have become stuck, or are served after that.
void BackendReports::report_changed_deliveries() {
    std::map<std::optional<std::uint64_t>, service::Delivery> by_table;
    for (auto& [member, asked] : asked_) {
        const auto [known, is_new] = by_table.try_emplace(asked.first);
        if (is_new) known->second = balancer_.delivery(asked.first);
        if (known->second.is_pending() || known->second.is_served() != asked.is_stuck) continue;
        asked.is_stuck = !asked.is_stuck;
        calls_.call(member, service::refused_topic, {});
    }
}

void BackendReports::update_faults(const std::vector<service::UpstreamStatus>& statuses) {
    // What the proxy refuses is known only when a rollout has ended, which brings another call.
    const proxy::Phase phase = balancer_.rollout().phase;
    if (phase != proxy::Phase::Idle && phase != proxy::Phase::Waiting) return;
    const std::vector<admin::FaultRow> before =
        std::exchange(faults_, backend_faults(balancer_, statuses));
    std::vector<admin::FaultRow> changed;
    std::ranges::set_symmetric_difference(before, faults_, std::back_inserter(changed));
    const auto repeated = std::ranges::unique(changed, {}, &admin::FaultRow::node);
    changed.erase(repeated.begin(), repeated.end());
    for (const admin::FaultRow& each : changed) calls_.call(each.node, service::refused_topic, {});
}

service::RotationReport BackendReports::rotation_of(const std::string& member,
                                                    const service::RotationRequest& request) {
    const Instant now = runtime::now();
    const service::Registry& registry = balancer_.registry();
    const service::RoutingTable* const served = balancer_.served_table();
    // Only a table that this process has built names its upstreams.
    const bool is_known =
        served != nullptr && balancer_.is_served() && !balancer_.rollout().serves_pinned;
    const std::vector<service::UpstreamStatus> statuses = registry.statuses();
    const service::RotationFacts facts{statuses, (is_known ? *served : registry.table()).routes,
                                       balancer_.is_proxy_silent(), balancer_.met_at()};
    service::RotationReport report = turns_.report(now, facts, member, request);
    // Proxies close idle connections to a backend that they no longer route to.
    for (service::ApplicationReport& application : report.applications) {
        for (const Endpoint& endpoint : application.unrouted) {
            application.connections += runtime::count_connections(endpoint).value_or(0);
        }
    }
    return report;
}

service::BackendReport BackendReports::refusals_of(const std::string& member) const {
    const service::Registry& registry = balancer_.registry();
    const auto refusals =
        std::ranges::equal_range(registry.refusals(), member, {}, &service::Refusal::member_name);
    service::BackendReport report{registry.replaced_guards(member),
                                  {refusals.begin(), refusals.end()}};
    for (const admin::FaultRow& each :
         std::ranges::equal_range(faults_, member, {}, &admin::FaultRow::node)) {
        report.faults.push_back(
            {each.application, each.application_port, each.fault, each.is_blocked});
    }
    return report;
}

}  // namespace scrimp::app

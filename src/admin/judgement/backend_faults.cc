#include "admin/judgement/backend_faults.h"

#include <map>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "admin/judgement/proxy_problems.h"
#include "admin/judgement/site_problems.h"
#include "base/sorted.h"
#include "problems/site_kinds.h"
#include "service/health/visitor_request.h"
#include "service/table/login_services.h"

namespace scrimp::admin {

std::vector<FaultRow> backend_faults(const std::vector<proxy::LeftOut>& refused,
                                     const std::vector<service::UpstreamStatus>& statuses,
                                     const std::optional<Network>& tunnel) {
    namespace reason = service::reason;
    std::map<std::pair<std::string, std::uint16_t>, LeftOutRow> left_out;
    for (const proxy::LeftOut& each : refused) {
        left_out[{each.application, each.listen_port}] = left_out_row(each);
    }
    std::set<FaultRow> rows;
    for (const service::UpstreamStatus& each : statuses) {
        const std::string& node = each.member_name;
        const std::string& name = each.application->name.text();
        const std::string& why = each.condition.reason;
        const std::uint16_t port = each.endpoint.port;
        const auto out = left_out.find({name, each.application->listen_port});
        if (each.is_outlier || why == reason::only_local ||
            (why == reason::local && each.routed == nullptr)) {
            const Problem problem =
                upstream_problem(name, {.member_name = node,
                                        .endpoint = each.endpoint.text(),
                                        .state = each.condition.state,
                                        .reason = why,
                                        .is_outlier = each.is_outlier,
                                        .is_tunnelled = tunnel && tunnel->contains(each.endpoint)});
            const bool is_blocked = !why.starts_with(reason::timeout) &&
                                    !why.starts_with(reason::requests_fail) &&
                                    !why.starts_with(reason::untrusted);
            rows.insert({node, name, port, problem, why, is_blocked});
        } else if (out != left_out.end()) {
            rows.insert({node, name, port, left_out_problem(out->second, "")});
        }
    }
    return {rows.begin(), rows.end()};
}

std::vector<FaultRow> withheld_applications(const service::RoutingPlan& plan,
                                            const service::MaintenanceList& maintenance,
                                            const std::string& balancer) {
    const std::vector<service::UpstreamStatus>& statuses = plan.upstreams;
    std::map<std::string, bool> is_login_down;
    for (const service::UpstreamStatus& each : statuses) {
        if (const auto& login = each.shown().options->forward_auth)
            is_login_down.emplace(login->application, true);
    }
    std::map<std::string, const service::UpstreamStatus*> failed_logins;
    for (const service::UpstreamStatus& each : statuses) {
        if (is_login_down.empty()) break;
        const auto login = is_login_down.find(each.application->name.folded());
        if (login == is_login_down.end()) continue;
        login->second = login->second && is_failing_state(each.condition.state);
        failed_logins[login->first] = login->second ? &each : nullptr;
    }
    std::vector<FaultRow> rows;
    for (const service::UpstreamStatus& each : statuses) {
        const std::string& name = each.application->name.text();
        const service::Options& options = *each.shown().options;
        if (maintenance.find(each.member_name, name) != nullptr) {
            rows.push_back(
                {.node = each.member_name,
                 .application = name,
                 .problem = {&problems::maintenance, name,
                             fmt::format("{} has taken {} out of service.", balancer, name),
                             fmt::format("Run `scrimplb status` on {} to see why.", balancer)}});
        } else if (options.forward_auth && service::serves_front_page(each.shown()) &&
                   !service::has_requests_without_login(options)) {
            const service::UpstreamStatus* const login =
                failed_logins[options.forward_auth->application];
            if (login == nullptr) continue;
            Problem problem = upstream_problem(login->application->name.text(),
                                               {.member_name = login->member_name,
                                                .endpoint = login->endpoint.text(),
                                                .state = login->condition.state,
                                                .reason = login->condition.reason,
                                                .is_outlier = login->is_outlier});
            problem.cause = join_sentences("Its authentication service is down.", problem.cause);
            rows.push_back({.node = each.member_name, .application = name, .problem = problem});
        }
    }
    for (const service::SitePlan& site : plan.sites) {
        if (site.guard_reason != service::GuardReason::RecordLost) continue;
        for (const service::UpstreamStatus& each : site.upstreams) {
            const std::string& name = each.application->name.text();
            Problem problem = lost_guards_problem({name}, false);
            problem.subject = name;
            rows.push_back({.node = each.member_name, .application = name, .problem = problem});
        }
    }
    std::ranges::sort(rows);
    const auto key = [](const FaultRow& row) { return std::tie(row.node, row.application); };
    rows.erase(std::ranges::unique(rows, {}, key).begin(), rows.end());
    return rows;
}

void add_evidence(const std::vector<service::UpstreamStatus>& statuses,
                  const EvidenceSource& evidence, std::vector<FaultRow>& faults,
                  StillServed& still_served) {
    for (const service::UpstreamStatus& each : statuses) {
        const VisitorEvidence seen = evidence(each);
        const std::string& name = each.application->name.text();
        if (seen.has_pages() && (is_failing_state(each.condition.state) || seen.visit_problem))
            still_served.emplace(each.member_name, name);
        if (seen.visit_problem && !each.is_outlier)
            faults.push_back({each.member_name, name, each.endpoint.port, seen.visit_problem});
    }
    sort_and_deduplicate(faults);
}

}  // namespace scrimp::admin

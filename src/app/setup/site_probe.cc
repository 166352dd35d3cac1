#include "app/setup/site_probe.h"

#include <algorithm>

#include "admin/judgement/cache_notes.h"
#include "admin/judgement/own_sites.h"
#include "admin/views/answers.h"
#include "app/setup/balancer_queries.h"
#include "app/setup/invitation.h"
#include "app/setup/login_check.h"
#include "app/setup/request.h"
#include "app/setup/target_check.h"
#include "problems/site_kinds.h"
#include "service/acme/steps.h"
#include "service/application/local.h"
#include "service/input/site.h"
#include "service/table/places.h"

namespace scrimp::app {
namespace {

/// Succeeds when the application is healthy, and the proxy of each balancer has it.
Result<void> check_routed(const service::Application& application, const NodeClient& node) {
    const auto routed = node.act(
        "/v1/ready", {{"application", application.name.text()}, {"wait", true}, {"timeout", "1s"}});
    if (routed) return {};
    const ActionError& error = routed.error();
    return fail(error.awaited.empty() ? error.message : error.awaited);
}

/// Explains why a balancer cannot connect to the application, with the address that the user typed.
Problem unreachable_problem(const service::Application& application, const admin::FaultRow& fault,
                            const NodeClient& node) {
    const auto status = node.view<admin::StatusAnswer>("/v1/status");
    const admin::TunnelStatus* const tunnel = status && status->tunnel ? &*status->tunnel : nullptr;
    return admin::reported_problem(fault,
                                   {.application = application.name.text(),
                                    .device = admin::device_of(application),
                                    .port = application.application_port,
                                    .is_tunnelled = tunnel != nullptr},
                                   tunnel);
}

/// The tunnel is only relevant for other machines, and its status is costly with many sites.
Result<std::vector<KnownBalancer>> balancers_to_visit(const NodeClient& node) {
    Result<std::vector<KnownBalancer>> balancers = listed_balancers(node);
    if (balancers && !std::ranges::all_of(*balancers, &KnownBalancer::is_self))
        add_tunnel_facts(node, *balancers);
    return balancers;
}

void visit_balancer(const service::Application& application, const std::string& domain,
                    bool sends_request, plan::BalancerProbe& probe) {
    probe.connection = try_connection(probe.address);
    if (!probe.connection) return;
    if (passes_tls(application)) {
        probe.presented_names = presented_names(probe.address, service::sample_host_of(domain));
    } else if (sends_request && has_requests(application) && !is_grpc(application.protocol)) {
        const auto response =
            try_request(probe.address, probe.report.tls, domain, paths_of(application).front());
        probe.status = response.map([](const TestResponse& each) { return each.status; });
        if (response) probe.cache = admin::cache_reason_in(response->head);
    }
}

/// Tests the target if that is still needed, and then the site on one balancer.
void visit_site(const service::Application& application, const std::string& domain,
                const LocalNode& node, EarlierProbes& earlier, plan::SiteProbe& site) {
    using enum plan::TargetState;
    if (site.target == Untested &&
        (earlier.has_failed_request || plan::receives_every_request(application))) {
        site.target = test_target(application, node);
        earlier.target = site.target.value_or(Untested);
    }
    if (!site.target) return;
    plan::BalancerProbe& probe = site.balancers.back();
    const auto passed = earlier.passed.find(probe.report.balancer);
    if (passed != earlier.passed.end() && passed->second.report.tls == probe.report.tls) {
        probe.status = passed->second.status;
        probe.cache = passed->second.cache;
        return;
    }
    visit_balancer(application, domain,
                   site.target != IgnoresGet && plan::allows_proxy_request(application), probe);
    if (!probe.status || *probe.status >= 500) {
        earlier.has_failed_request = true;
    } else if (*probe.status != 0) {
        earlier.passed[probe.report.balancer] = probe;
    }
}

/// A balancer closes a site whose authentication service allows everyone. Waiting does not help.
Problem closure_problem(const service::Application& application, const std::string& domain,
                        const plan::SiteProbe& site, const NodeClient& node) {
    static constexpr int unavailable = 503;
    const bool is_untested =
        application.options->forward_auth && !plan::allows_proxy_request(application);
    if (!is_untested && std::ranges::none_of(site.balancers, [](const auto& each) {
            return each.status == unavailable;
        }))
        return {};
    const Result<void> rejects = check_login(application, domain, node);
    if (rejects) return {};
    return {&problems::auth_allows_everyone, application.name.text(), rejects.error().message};
}

}  // namespace

plan::SiteProbe probe_site(const service::Application& application, const std::string& domain,
                           const LocalNode& local, EarlierProbes& earlier) {
    const NodeClient& node = local.client;
    if (const Result<void> routed = check_routed(application, node); !routed)
        return {routed, listed_problem(application, node, admin::SiteState::Degraded)};
    const bool has_port = service::uses_port(*application.options);
    const auto reports = ask_balancers(node, domain, application.listen_port,
                                       has_port ? application.application_port : 0,
                                       !earlier.has_ordered_certificate);
    const auto balancers = reports.and_then([&](const auto&) { return balancers_to_visit(node); });
    if (!balancers) return {tl::unexpected(balancers.error())};
    earlier.has_ordered_certificate = true;
    plan::SiteProbe site{.target = earlier.target};
    for (const KnownBalancer& balancer : *balancers) {
        // The tunnel allows only gossip to a balancer, so the request goes to its public address.
        const Endpoint address = balancer.is_tunnelled
                                     ? balancer.tunnel_endpoint.value_or(balancer.address)
                                     : balancer.address;
        plan::BalancerProbe probe{
            .report = {.balancer = balancer.name,
                       .tls = !is_plain(application, service::standard_http_port)},
            .is_self = balancer.is_self,
            .address = {.ip = address.ip, .port = application.listen_port}};
        const auto report =
            std::ranges::find(*reports, balancer.name, &admin::SiteReport::balancer);
        if (report != reports->end()) probe.report = *report;
        if (probe.report.problem) {
            const admin::FaultRow fault{
                .node = balancer.name, .problem = report->problem, .reason = report->probe_reason};
            probe.unreachable = unreachable_problem(application, fault, node);
        }
        site.balancers.push_back(std::move(probe));
        if (plan::needs_visit(application, site.balancers.back()))
            visit_site(application, domain, local, earlier, site);
    }
    site.problem = closure_problem(application, domain, site, node);
    return site;
}

Problem listed_problem(const service::Application& application, const NodeClient& node,
                       admin::SiteState at_least) {
    const auto view = node.view<admin::ApplicationsAnswer>("/v1/applications");
    if (!view) return {};
    for (const auto& [name, port, site] : view->applications) {
        const bool is_it =
            application.name.folded() == lower(name) && port == application.listen_port;
        if (is_it && site.state >= at_least) return site.problem;
    }
    return {};
}

}  // namespace scrimp::app

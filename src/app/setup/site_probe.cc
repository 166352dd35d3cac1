#include "app/setup/site_probe.h"

#include <algorithm>

#include "admin/judgement/cache_notes.h"
#include "admin/judgement/own_sites.h"
#include "admin/views/answers.h"
#include "app/setup/balancer_queries.h"
#include "app/setup/invitation.h"
#include "app/setup/login_check.h"
#include "app/setup/request.h"
#include "problems/site_kinds.h"
#include "service/acme/steps.h"
#include "service/application/local.h"
#include "service/input/site.h"
#include "service/routing/places.h"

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
                    plan::BalancerProbe& probe) {
    probe.connection = try_connection(probe.address);
    if (!probe.connection) return;
    if (passes_tls(application)) {
        probe.presented_names = presented_names(probe.address, service::sample_host_of(domain));
    } else if (has_requests(application) && !is_grpc(application.protocol)) {
        const auto response =
            try_request(probe.address, probe.report.tls, domain, paths_of(application).front());
        probe.status = response.map([](const TestResponse& each) { return each.status; });
        if (response) probe.cache = admin::cache_reason_in(response->head);
    }
}

/// A balancer closes a site whose authentication service allows everyone. Waiting does not help.
Problem closure_problem(const service::Application& application, const std::string& domain,
                        const plan::SiteProbe& site, const NodeClient& node) {
    static constexpr int unavailable = 503;
    if (std::ranges::none_of(site.balancers,
                             [](const auto& each) { return each.status == unavailable; }))
        return {};
    const Result<void> rejects = check_login(application, domain, node);
    if (rejects) return {};
    return {&problems::auth_allows_everyone, application.name.text(), rejects.error().message};
}

}  // namespace

plan::SiteProbe probe_site(const service::Application& application, const std::string& domain,
                           const NodeClient& node, bool orders_certificate) {
    if (const Result<void> routed = check_routed(application, node); !routed)
        return {routed, listed_problem(application, node, admin::SiteState::Degraded)};
    const bool has_port = service::uses_port(*application.options);
    const auto reports =
        ask_balancers(node, domain, application.listen_port,
                      has_port ? application.application_port : 0, orders_certificate);
    const auto balancers = reports.and_then([&](const auto&) { return balancers_to_visit(node); });
    if (!balancers) return {tl::unexpected(balancers.error())};
    plan::SiteProbe site;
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
        if (plan::needs_visit(application, probe)) visit_balancer(application, domain, probe);
        site.balancers.push_back(std::move(probe));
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

#include "app/api/routes.h"

#include <algorithm>
#include <map>
#include <utility>

#include "admin/http/http.h"
#include "admin/judgement/site_problems.h"
#include "admin/views/site_routes.h"
#include "app/backend/backend.h"
#include "app/balancer/balancer.h"
#include "app/tunnel/tunnel_driver.h"
#include "base/endpoint.h"
#include "runtime/drivers/health_driver.h"
#include "service/routing/overruled.h"
#include "service/table/places.h"
#include "text/json_writer.h"

namespace scrimp::app {
namespace {

constexpr const char* site_topic = "site";

/// Within the time of a call.
constexpr Duration site_probe_longest = std::chrono::milliseconds{1500};

std::vector<std::string> configured_digests(const Config& config, const service::Domain& domain) {
    std::vector<std::string> digests;
    for (const service::Application& each : config.applications) {
        if (std::ranges::binary_search(each.domains, domain))
            digests.push_back(service::digest_of_application(each).text());
    }
    return digests;
}

std::vector<std::string> names_in_maintenance(const Backend& backend) {
    std::vector<std::string> names;
    for (const service::CheckStatus& each : backend.checkups()) {
        if (each.condition.state == service::Availability::Maintenance)
            names.push_back(lower(service::application_of_instance(each.application)));
    }
    return names;
}

std::vector<std::string> responding_targets(const Backend& backend, const service::Domain& domain) {
    std::vector<std::string> names;
    for (const service::Application& each : backend.applications()) {
        if (std::ranges::binary_search(each.domains, domain) && backend.has_responded(each))
            names.push_back(service::instance_name(each));
    }
    return names;
}

/// The port at which balancers reach the application that has `domain` and listens on `port`.
std::uint16_t announced_port(const AdminSources& node, const service::Domain& domain,
                             std::uint16_t port) {
    if (node.tunnel == nullptr) return port;
    for (const service::Application& each : node.live.config().applications) {
        if (!std::ranges::binary_search(each.domains, domain)) continue;
        for (const auto& [application, served] : node.tunnel->forwarded()) {
            if (application == each.name.folded() && served.target->port == port)
                return served.port;
        }
    }
    return port;
}

/// The digest of what this node announces, as text.
std::string own_digest(const ClusterSession* session, const std::string& self) {
    for (const swim::Member& member :
         session ? session->members() : std::span<const swim::Member>()) {
        if (member.profile->name != self) continue;
        return service::digest_of(text_of(member.profile->metadata)).text();
    }
    return "";
}

/// Whether the proxy serves a table with the announcement that has this digest.
bool is_current(Balancer& balancer, const std::string& member, const std::string& self,
                const std::string& hex) {
    const service::ListDigest digest = service::parse_digest(hex).value_or(service::ListDigest());
    const service::Registry& registry = balancer.registry();
    const auto revision =
        member == self ? registry.settled_revision() : registry.revision_with(member, digest);
    return balancer.deliveries().delivery(revision).is_served();
}

/// Connects to the upstream, and then sends the report with the result.
void reply_after_probe(boost::asio::io_context& loop, const AdminSources& node,
                       const service::UpstreamStatus& upstream, admin::SiteReport site,
                       const runtime::PeerCalls::Reply& reply) {
    // The row is used only for the wording of the problem.
    admin::UpstreamRow row = NodeViews(node).upstream_row(upstream);
    const std::string application = upstream.shown().name.text();
    const auto run = std::make_shared<std::optional<runtime::CheckRun>>();
    const service::Check check{
        .is_remote = true, .port = upstream.endpoint.port, .timeout = site_probe_longest};
    run->emplace(loop, check, upstream.endpoint, [=](const service::CheckOutcome& outcome) mutable {
        if (!outcome.well) {
            row.is_outlier = true;
            row.state = service::Availability::Unavailable;
            row.reason = site.probe_reason = outcome.reason;
            site.problem = admin::upstream_problem(application, row);
        }
        reply(struct_json(site));
        run->reset();
    });
}

void answer_site(boost::asio::io_context& loop, const AdminSources& node, const std::string& from,
                 const admin::SiteQuestion& asked, const runtime::PeerCalls::Reply& reply) {
    const Config& config = node.live.config();
    Balancer& balancer = *node.balancer;
    const service::Registry& registry = balancer.registry();
    const std::vector<service::UpstreamStatus>& statuses = registry.plan().upstreams;
    const admin::SiteRoutes routes =
        admin::site_routes(asked, from, statuses, registry.plan().vacant,
                           {balancer.proxy().served_table(), balancer.proxy().has_configuration()});
    const auto plain =
        service::plain_ports(registry.table(), config.load_balancer_config.render.http_port);
    admin::SiteReport site{.tls = !plain.contains(asked.listen_port),
                           .is_current = is_current(balancer, from, config.node_name, asked.digest),
                           .applications = routes.applications};
    for (const admin::SiteApplication& each : site.applications) node.resume_visits(each.name);
    const auto domain = service::Domain::parse(asked.domain);
    if (site.tls && domain && routes.needs_certificate) {
        if (asked.retries) node.certificates->hurry(*domain);
        const admin::SiteCertificate certificate = node.certificates->of(*domain);
        for (admin::SiteApplication& each : site.applications) each.certificate = certificate;
    }
    for (const auto& [service, needing] : registry.plan().missing_logins) {
        if (site.missing_logins.size() < admin::missing_logins_max)
            site.missing_logins.push_back({service, needing.text()});
    }
    if (domain) {
        site.closed = admin::closed_paths(registry.table(), *domain, asked.listen_port);
        if (const auto* const foreign =
                find_foreign(registry.facts().settings.foreign, *domain, asked.listen_port))
            site.foreign_file = foreign->file;
        site.overruled =
            service::overruled_options(registry.plan(), from, *domain, asked.listen_port);
    }
    if (routes.probed == nullptr) return reply(struct_json(site));
    reply_after_probe(loop, node, *routes.probed, site, reply);
}

}  // namespace

void add_site_route(HttpRouter& router, const AdminSources& sources,
                    const service::BalancerList& balancers, runtime::PeerCalls& calls) {
    if (sources.balancer != nullptr) {
        calls.serve(site_topic, [sources, &loop = router.loop()](const auto& from, const Json& body,
                                                                 const auto& reply) {
            const auto asked = read_struct<admin::SiteQuestion>(body);
            if (!asked) return;
            const auto answer = [=, &loop] { answer_site(loop, sources, from, *asked, reply); };
            // The domain may be about to be served. A probe has no time for that.
            asked->probe == 0 ? sources.balancer->proxy().foreign_sites().read(answer) : answer();
        });
    }
    router.get_later("/v1/site", [&balancers, &calls, sources](const admin::Request& request,
                                                               const auto& reply) {
        auto query = request.query;
        const auto domain = service::Domain::parse(query["domain"]);
        const auto port = parse_port(query.contains("port") ? query["port"] : "443");
        if (!domain) return reply->send(admin::problem(400, "domain: " + domain.error().message));
        if (!port) return reply->send(admin::problem(400, "port: " + port.error().message));
        const std::uint16_t probe =
            announced_port(sources, *domain, parse_port(query["probe"]).value_or(0));
        const Json question = struct_json(admin::SiteQuestion{
            domain->text(), *port, probe, own_digest(sources.session(), calls.self()),
            query["retry"] == "true"});
        std::map<std::string, Json> questions;
        for (const auto& [name, answers] : balancers.all()) {
            if (answers) questions[name] = question;
        }
        const auto all = std::make_shared<admin::SiteView>();
        all->configured = configured_digests(sources.live.config(), *domain);
        if (sources.backend != nullptr) {
            all->maintenance = names_in_maintenance(*sources.backend);
            all->responding = responding_targets(*sources.backend, *domain);
        }
        const auto take = [all](const std::string& name, const Json* body) {
            auto site = read_answer<admin::SiteReport>(body);
            if (!site) return all->silent.push_back(name);
            all->balancers.emplace_back(*std::move(site)).balancer = name;
        };
        const auto respond = [all, reply] {
            reply->send({.body = json_text(struct_json(*all)) + "\n"});
        };
        calls.call_all(questions, site_topic, take, read_only_step(reply, respond));
    });
}

}  // namespace scrimp::app

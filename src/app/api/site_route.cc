#include "app/api/routes.h"

#include <algorithm>
#include <map>
#include <utility>

#include "admin/http/http.h"
#include "admin/judgement/site_problems.h"
#include "admin/views/site_report.h"
#include "app/balancer/balancer.h"
#include "app/tunnel/tunnel_driver.h"
#include "base/endpoint.h"
#include "runtime/drivers/health_driver.h"
#include "service/routing/overruled.h"
#include "service/routing/places.h"
#include "text/json_writer.h"

namespace scrimp::app {
namespace {

constexpr const char* site_topic = "site";

/// Enough to name who has a domain; `scrimplb routes` lists all.
constexpr std::size_t site_machines_max = 5;

/// Within the time of a call.
constexpr Duration site_probe_longest = std::chrono::milliseconds{1500};

std::vector<service::UpstreamStatus> upstreams_of_domain(const service::Registry& registry,
                                                         const std::string& domain) {
    std::vector<service::UpstreamStatus> statuses = registry.statuses();
    std::erase_if(statuses, [&domain](const service::UpstreamStatus& each) {
        return std::ranges::count(each.shown().domains, domain, &service::Domain::text) == 0;
    });
    return statuses;
}

/// The routes of the domain on the port that a member asks for, and its sites without a backend.
std::vector<admin::RouteRow> routes_asked_for(const NodeViews& views,
                                              std::span<const service::UpstreamStatus> statuses,
                                              const admin::SiteQuestion& asked) {
    admin::RoutesView view = views.route_rows(statuses, nullptr);
    for (admin::VacantRow& vacant : view.vacant) view.routes.push_back(std::move(vacant.route));
    std::erase_if(view.routes, [&asked](const admin::RouteRow& route) {
        return route.listen_port != asked.listen_port ||
               std::ranges::count(route.domains, asked.domain) == 0;
    });
    return std::move(view.routes);
}

std::vector<admin::SiteApplication> applications_of(const std::vector<admin::RouteRow>& routes,
                                                    const admin::SiteCertificate& certificate) {
    std::vector<admin::SiteApplication> all;
    for (const admin::RouteRow& route : routes) {
        std::vector<std::string> machines;
        for (const admin::UpstreamRow& upstream : route.upstreams) {
            if (machines.size() < site_machines_max) machines.push_back(upstream.member_name);
        }
        all.push_back({route.application, route.protocol, route.paths, std::move(machines),
                       route.is_in_proxy, certificate});
    }
    return all;
}

std::vector<std::string> closed_paths(const service::RoutingTable& table,
                                      const service::Domain& domain, std::int64_t port) {
    std::vector<std::string> paths;
    for (const service::ClosedPlace& place : service::closed_places(table, 0)) {
        if (place.port == port && *place.domain == domain)
            paths.emplace_back(service::without_slash(place.path));
    }
    return paths;
}

std::vector<std::string> configured_digests(const Config& config, const service::Domain& domain) {
    std::vector<std::string> digests;
    for (const service::Application& each : config.applications) {
        if (std::ranges::binary_search(each.domains, domain))
            digests.push_back(service::digest_of_application(each).text());
    }
    return digests;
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
bool is_current(const Balancer& balancer, const std::string& member, const std::string& self,
                const std::string& hex) {
    const service::ListDigest digest = service::parse_digest(hex).value_or(service::ListDigest());
    const service::Registry& registry = balancer.registry();
    const auto revision =
        member == self ? registry.settled_revision() : registry.revision_with(member, digest);
    return balancer.delivery(revision).is_served();
}

/// Connects to the member's backend on `port`, if it may get requests, and passes on what fails. A
/// request through the proxy cannot tell that, since another backend may answer it.
void probe_backend(boost::asio::io_context& loop, const std::vector<admin::RouteRow>& routes,
                   const std::string& member, std::int64_t port,
                   const std::function<void(const Problem&, const std::string& reason)>& done) {
    for (const admin::RouteRow& route : routes) {
        for (admin::UpstreamRow upstream : route.upstreams) {
            const auto to = parse_endpoint(upstream.endpoint);
            const bool is_asked = upstream.member_name == member && to && to->port == port;
            if (!is_asked || !(upstream.in_rotation || upstream.is_reserve) ||
                route.protocol == "udp")
                continue;
            upstream.is_outlier = true;
            const auto run = std::make_shared<std::optional<runtime::CheckRun>>();
            const auto ended =
                [=, name = route.application](const service::CheckOutcome& outcome) mutable {
                    upstream.reason = outcome.reason;
                    upstream.state = service::Availability::Unavailable;
                    outcome.well ? done({}, "")
                                 : done(admin::upstream_problem(name, upstream), outcome.reason);
                    run->reset();
                };
            run->emplace(
                loop,
                service::Check{.is_remote = true, .port = to->port, .timeout = site_probe_longest},
                *to, ended);
            return;
        }
    }
    done({}, "");
}

void answer_site(boost::asio::io_context& loop, const AdminSources& node, const std::string& from,
                 const admin::SiteQuestion& asked, const runtime::PeerCalls::Reply& reply) {
    const Config& config = node.live.config();
    const auto statuses = upstreams_of_domain(node.balancer->registry(), asked.domain);
    const std::vector<admin::RouteRow> routes = routes_asked_for(NodeViews(node), statuses, asked);
    const bool tls = !service::plain_ports(node.balancer->registry().table(),
                                           config.load_balancer_config.render.http_port)
                          .contains(asked.listen_port);
    const auto domain = service::Domain::parse(asked.domain);
    const auto protocol = service::parse_protocol(routes.empty() ? "" : routes.front().protocol);
    admin::SiteCertificate certificate;
    if (tls && domain && protocol && !service::is_stream(*protocol) && !routes.front().passes_tls) {
        if (asked.retries) node.certificates->hurry(*domain);
        certificate = node.certificates->of(*domain);
    }
    admin::SiteReport site{
        .tls = tls,
        .is_current = is_current(*node.balancer, from, config.node_name, asked.digest),
        .applications = applications_of(routes, certificate)};
    const service::Registry& registry = node.balancer->registry();
    for (const auto& [service, needing] : registry.missing_logins()) {
        if (site.missing_logins.size() < admin::missing_logins_max)
            site.missing_logins.push_back({service, needing.text()});
    }
    if (domain) {
        site.closed = closed_paths(registry.table(), *domain, asked.listen_port);
        if (const auto* const foreign = registry.foreign_site(*domain, asked.listen_port))
            site.foreign_file = foreign->file;
        site.overruled = service::overruled_options(statuses, from, *domain, asked.listen_port);
    }
    probe_backend(loop, routes, from, asked.probe,
                  [site, reply](const Problem& problem, const std::string& reason) mutable {
                      site.problem = problem;
                      site.probe_reason = reason;
                      reply(struct_json(site));
                  });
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
            asked->probe == 0 ? sources.balancer->foreign_sites().read(answer) : answer();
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
        const auto take = [all](const std::string& name, const Json* body) {
            auto site = read_answer<admin::SiteReport>(body);
            if (site) all->balancers.emplace_back(*std::move(site)).balancer = name;
        };
        calls.call_all(questions, site_topic, take, [all, reply] {
            reply->send({.body = json_text(struct_json(*all)) + "\n"});
        });
    });
}

}  // namespace scrimp::app

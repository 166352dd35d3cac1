// The call "purge" on a balancer, and POST /v1/purge on any node.
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "app/api/routes.h"
#include "app/balancer/deliveries.h"
#include "app/balancer/registry_driver.h"
#include "runtime/host/idn.h"
#include "service/input/site.h"
#include "service/queries/purge.h"
#include "service/routing/operator_commands.h"
#include "service/table/places.h"
#include "text/json_writer.h"

namespace scrimp::app {
namespace {

/// A balancer responds when its proxy has been reloaded.
constexpr Duration purge_timeout = std::chrono::seconds{45};

/// Returns the subject of the call for a name, a site or a page's URL, or "" for anything else.
std::string purge_subject(const std::string& typed) {
    const auto url = service::parse_url(typed, runtime::domain_in_punycode);
    if (!url && !service::Name::parse(typed)) return "";
    if (!url || service::parse_site(typed, runtime::domain_in_punycode)) return site_subject(typed);
    const std::string path = url->target.substr(0, url->target.find('?'));
    return site_subject(url->origin.text()).append(service::without_slash(path));
}

/// `member` is empty if this node is the caller.
service::PurgeResponse purge_caches(service::Registry& registry, const std::string& subject,
                                    const std::string& member) {
    service::PurgeResponse response{.sites = service::sites_at_address(registry.table(), subject)};
    for (const std::string& site : response.sites.empty() ? std::set{subject} : response.sites) {
        const std::size_t caches = service::purge_caches(registry, runtime::now(), site, member);
        response.caches += caches;
        response.is_forbidden |=
            caches == 0 && !member.empty() && service::has_cache_of(registry.table(), site);
    }
    return response;
}

}  // namespace

void serve_purges(runtime::PeerCalls& calls, RegistryDriver& routes, Deliveries& deliveries) {
    calls.serve(service::purge_topic, [&calls, &routes, &deliveries](
                                          const std::string& from, const Json& body,
                                          const runtime::PeerCalls::Reply& reply) {
        const auto request = read_struct<service::PurgeRequest>(body);
        if (!request) return;
        service::PurgeResponse response;
        routes.change([&](service::Registry* registry) {
            response = purge_caches(*registry, request->site, from == calls.self() ? "" : from);
        });
        deliveries.when_settled([reply, response](const service::Delivery& delivery) {
            service::PurgeResponse settled = response;
            settled.delivery = delivery;
            reply(struct_json(settled));
        });
    });
}

void add_purge_route(HttpRouter& router, const service::BalancerList& balancers,
                     runtime::PeerCalls& calls,
                     const std::function<std::vector<admin::OfflineRow>()>& absent_balancers) {
    const auto purge = [&balancers, &calls, absent_balancers](const admin::Request& request,
                                                              const auto& reply) {
        std::string site;
        const Result<void> read = read_body(request.body, [&site](Fields& fields) {
            site = purge_subject(fields.trimmed_text("application").value_or(""));
            if (site.empty()) {
                fields.refuse(
                    "application",
                    "must be one application name, domain or URL, such as blog.example.com/post");
            }
        });
        if (!read) return reply->send(admin::problem(400, read.error().message));
        const auto responses = std::make_shared<service::PurgeResponses>();
        // The proxy of a balancer continues to run without its node.
        for (const admin::OfflineRow& machine : absent_balancers()) (*responses)[machine.name];
        std::map<std::string, Json> requests;
        for (const std::string& name : balancers.answering())
            requests[name] = struct_json(service::PurgeRequest{site});
        const auto take = [responses](const std::string& name, const Json* body) {
            (*responses)[name] = read_answer<service::PurgeResponse>(body);
        };
        const auto finish = [responses, site, progress = std::make_shared<AdminProgress>(reply)] {
            const Result<std::string> outcome = service::purge_outcome(site, *responses);
            progress->finish(outcome.has_value(), outcome ? *outcome : outcome.error().message);
        };
        calls.call_all(requests, service::purge_topic, take, finish, purge_timeout);
    };
    router.post("/v1/purge", purge, "/v1/routes");
}

}  // namespace scrimp::app

// The call "purge" on a balancer, and POST /v1/purge on any node.
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "app/api/routes.h"
#include "app/balancer/deliveries.h"
#include "app/balancer/registry_driver.h"
#include "service/queries/purge.h"
#include "text/json_writer.h"

namespace scrimp::app {
namespace {

/// A balancer responds when its proxy has been reloaded.
constexpr Duration purge_timeout = std::chrono::seconds{45};

/// Returns the running balancers whose version has a cache.
std::vector<std::string> caching_balancers(const AdminSources& sources,
                                           const service::BalancerList& balancers,
                                           const std::string& self) {
    std::vector<std::string> names;
    if (balancers.is_one()) names.push_back(self);
    if (sources.session() == nullptr) return names;
    for (const swim::Member& member : sources.session()->members()) {
        const swim::Profile& profile = *member.profile;
        const auto announced = service::decode_metadata(profile.metadata);
        if (profile.name != self && balancers.answers(profile.name) && announced &&
            announced->level >= service::cache_level)
            names.push_back(profile.name);
    }
    return names;
}

}  // namespace

void serve_purges(runtime::PeerCalls& calls, RegistryDriver& routes, Deliveries& deliveries) {
    calls.serve(service::purge_topic,
                [&calls, &routes, &deliveries](const std::string& from, const Json& body,
                                               const runtime::PeerCalls::Reply& reply) {
                    const auto request = read_struct<service::PurgeRequest>(body);
                    if (!request) return;
                    std::size_t caches = 0;
                    routes.change([&](service::Registry* registry) {
                        caches = registry->purge(runtime::now(), request->site,
                                                 from == calls.self() ? "" : from);
                    });
                    deliveries.when_settled([reply, caches](const service::Delivery& delivery) {
                        reply(struct_json(service::PurgeResponse{caches, delivery}));
                    });
                });
}

void add_purge_route(HttpRouter& router, const AdminSources& sources,
                     const service::BalancerList& balancers, runtime::PeerCalls& calls,
                     const std::function<std::vector<admin::OfflineRow>()>& absent_balancers) {
    const auto purge = [sources, &balancers, &calls, absent_balancers](
                           const admin::Request& request, const auto& reply) {
        std::string site;
        const Result<void> read = read_body(request.body, [&site](Fields& fields) {
            site = site_subject(fields.trimmed_text("application").value_or(""));
            if (site.empty())
                fields.refuse("application", "must be an application name or a domain");
        });
        if (!read) return reply->send(admin::problem(400, read.error().message));
        const auto responses = std::make_shared<service::PurgeResponses>();
        // The proxy of a balancer continues to run without its node.
        for (const admin::OfflineRow& machine : absent_balancers()) (*responses)[machine.name];
        std::map<std::string, Json> requests;
        for (const std::string& name : caching_balancers(sources, balancers, calls.self()))
            requests[name] = struct_json(service::PurgeRequest{site});
        const auto take = [responses](const std::string& name, const Json* body) {
            (*responses)[name] = read_answer<service::PurgeResponse>(body);
        };
        const auto finish = [responses, site, reply] {
            const Result<std::string> outcome = service::purge_outcome(site, *responses);
            AdminProgress(reply).finish(outcome.has_value(),
                                        outcome ? *outcome : outcome.error().message);
        };
        calls.call_all(requests, service::purge_topic, take, finish, purge_timeout);
    };
    router.post("/v1/purge", purge, "/v1/routes");
}

}  // namespace scrimp::app

// The call "failback" on a balancer, and POST /v1/failback on any node.
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "app/api/routes.h"
#include "app/balancer/deliveries.h"
#include "app/balancer/registry_driver.h"
#include "service/queries/failback.h"
#include "service/routing/operator_commands.h"

namespace scrimp::app {
namespace {

/// A balancer responds when its proxy has been reloaded.
constexpr Duration failback_timeout = std::chrono::seconds{45};

}  // namespace

void serve_failbacks(runtime::PeerCalls& calls, RegistryDriver& routes, Deliveries& deliveries) {
    const auto serve = [&calls, &routes, &deliveries](const std::string& from, const Json& body,
                                                      const runtime::PeerCalls::Reply& reply) {
        const auto request = read_struct<service::FailbackRequest>(body);
        if (!request) return;
        Result<std::size_t> found;
        routes.change([&](service::Registry* registry) {
            found = service::fail_back(*registry, runtime::now(), request->site,
                                       from == calls.self() ? "" : from);
        });
        if (!found)
            return reply(struct_json(service::FailbackResponse{.error = found.error().message}));
        deliveries.when_settled([reply, count = *found](const service::Delivery& delivery) {
            reply(struct_json(
                service::FailbackResponse{.applications = count, .delivery = delivery}));
        });
    };
    calls.serve(service::failback_topic, serve);
}

void add_failback_route(HttpRouter& router, const service::BalancerList& balancers,
                        runtime::PeerCalls& calls,
                        const std::function<std::vector<admin::OfflineRow>()>& absent_balancers) {
    const auto fail_back = [&balancers, &calls, absent_balancers](const admin::Request& request,
                                                                  const auto& reply) {
        std::string site;
        const Result<void> read = read_body(request.body, [&site](Fields& fields) {
            site = site_subject(fields.trimmed_text("application").value_or(""));
            if (site.empty())
                fields.refuse("application", "must be an application's name or a domain");
        });
        if (!read) return reply->send(admin::problem(400, read.error().message));
        const auto responses = std::make_shared<service::FailbackResponses>();
        for (const admin::OfflineRow& machine : absent_balancers()) (*responses)[machine.name];
        std::map<std::string, Json> requests;
        for (const std::string& name : balancers.answering())
            requests[name] = struct_json(service::FailbackRequest{site});
        const auto take = [responses](const std::string& name, const Json* body) {
            (*responses)[name] = read_answer<service::FailbackResponse>(body);
        };
        const auto finish = [responses, site, progress = std::make_shared<AdminProgress>(reply)] {
            const Result<std::string> outcome = service::failback_outcome(site, *responses);
            progress->finish(outcome.has_value(), outcome ? *outcome : outcome.error().message);
        };
        calls.call_all(requests, service::failback_topic, take, finish, failback_timeout);
    };
    router.post("/v1/failback", fail_back, "/v1/routes");
}

}  // namespace scrimp::app

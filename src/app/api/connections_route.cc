// The call "connections" on a balancer, and GET /v1/connections on any node
// (plan/sites/connections.h).
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "admin/judgement/words.h"
#include "app/api/routes.h"
#include "app/engines/engines.h"
#include "plan/sites/connections.h"
#include "runtime/drivers/health_driver.h"
#include "runtime/host/socket_table.h"
#include "text/json_writer.h"

namespace scrimp::app {
namespace {

constexpr const char* connections_topic = "connections";
/// The response must arrive within runtime::call_longest.
constexpr Duration new_port_probe_timeout = std::chrono::milliseconds{1200};

void count_connections_of(const ProxyDriver& proxy, bool is_http, plan::ConnectionsReport& report) {
    for (plan::EndpointUse& use : report.endpoints) {
        const auto count = parse_endpoint(use.endpoint).and_then([&](const Endpoint& to) {
            return proxy.connections_to(to);
        });
        if (count) use.connections = count->all;
        if (count && is_http) use.long_lived = count->long_lived;
        if (!count) report.unknown = count.error().message;
    }
}

void respond_with_connections(boost::asio::io_context& loop, Balancer& balancer,
                              const std::string& member, const plan::ConnectionsRequest& request,
                              bool has_old_workers, const runtime::PeerCalls::Reply& reply) {
    const std::vector<service::UpstreamStatus>& statuses = balancer.registry().plan().upstreams;
    plan::ConnectionsReport report = plan::report_upstreams(statuses, member, request);
    const bool is_http = std::ranges::any_of(
        balancer.registry().members().applications_of(member), [&](const auto& each) {
            return has_requests(each) && equal_but_for_case(each.name.text(), request.application);
        });
    count_connections_of(balancer.proxy(), is_http, report);
    report.has_old_workers = has_old_workers;
    const std::optional<Endpoint> probed = plan::probed_endpoint(
        statuses, member, request, balancer.registry().facts().settings.policy);
    if (!probed) return reply(struct_json(std::move(report)));
    const auto run = std::make_shared<std::optional<runtime::CheckRun>>();
    const service::Check check{
        .is_remote = true, .port = probed->port, .timeout = new_port_probe_timeout};
    run->emplace(loop, check, *probed,
                 [run, report, reply](const service::CheckOutcome& outcome) mutable {
                     if (!outcome.well) report.probe_failure = admin::reason_words(outcome.reason);
                     reply(struct_json(std::move(report)));
                     run->reset();
                 });
}

/// Old workers are counted first, because one that exits later may have connected in between.
void serve_connections(boost::asio::io_context& loop, const AdminSources& node,
                       runtime::FileThread& files, runtime::PeerCalls& calls) {
    calls.serve(connections_topic, [&loop, &files, balancer = node.balancer, &live = node.live](
                                       const std::string& from, const Json& body,
                                       const runtime::PeerCalls::Reply& reply) {
        const auto request = read_struct<plan::ConnectionsRequest>(body);
        if (!request || !balancer->registry().members().knows(from)) return;
        const auto respond = [=, &loop](const Result<bool>& has_old_workers) {
            respond_with_connections(loop, *balancer, from, *request,
                                     has_old_workers.value_or(false), reply);
        };
        const Engine* const engine = engine_of(live.config());
        if (engine == nullptr || request->endpoints.empty()) return respond(false);
        const std::uint16_t port = live.config().load_balancer_config.render.http_port;
        files.run(
            [engine, port] { return Result<bool>(engine->count_old_workers(port).workers > 0); },
            respond);
    });
}

Result<plan::ConnectionsRequest> read_connections_query(const admin::Request& request) {
    auto query = request.query;
    const Result<service::Name> name = service::Name::parse(query["application"]);
    if (!name) return fail("application: " + name.error().message);
    plan::ConnectionsRequest result{.application = name->text()};
    for (std::string_view rest = query["to"]; !rest.empty();) {
        const std::string_view item = rest.substr(0, rest.find(','));
        rest.remove_prefix(std::min(rest.size(), item.size() + 1));
        const Result<Endpoint> endpoint = parse_endpoint(item);
        if (!endpoint) return fail("to: " + endpoint.error().message);
        result.endpoints.insert(endpoint->text());
    }
    if (result.endpoints.size() > plan::counted_endpoints_max)
        return fail("to: more than " + std::to_string(plan::counted_endpoints_max) + " addresses");
    result.device = query["device"];
    if (!result.device.empty() && !parse_endpoint(result.device))
        return fail("device: must be an IP address with a port");
    if (query["probe"].empty()) return result;
    const auto probe = parse_port(query["probe"]);
    if (!probe) return fail("probe: " + probe.error().message);
    result.probe = *probe;
    return result;
}

}  // namespace

void add_connections_route(HttpRouter& router, const AdminSources& sources,
                           runtime::FileThread& files, const service::BalancerList& balancers,
                           runtime::PeerCalls& calls) {
    if (sources.balancer != nullptr) serve_connections(router.loop(), sources, files, calls);
    const auto ask = [&balancers, &calls, offline = sources.offline](const admin::Request& request,
                                                                     const auto& reply) {
        const Result<plan::ConnectionsRequest> question = read_connections_query(request);
        if (!question) return reply->send(admin::problem(400, question.error().message));
        const auto all = std::make_shared<plan::ConnectionsReports>();
        std::map<std::string, Json> questions;
        for (const auto& [name, answers_calls] : balancers.all()) {
            if (answers_calls) {
                questions[name] = struct_json(*question);
            } else {
                all->balancers.push_back({printable(name), "it runs an older version"});
            }
        }
        // The proxy of a balancer continues to run without its node.
        for (const admin::OfflineRow& machine : offline()) {
            if (machine.role == service::Role::LoadBalancer &&
                !balancers.all().contains(machine.name))
                all->balancers.push_back({printable(machine.name), "it is offline"});
        }
        const auto take = [all](const std::string& name, const Json* body) {
            all->balancers.push_back(read_answer<plan::ConnectionsReport>(body).value_or(
                plan::ConnectionsReport{.unknown = "it does not respond"}));
            all->balancers.back().balancer = name;
        };
        const auto respond = [all, reply] {
            reply->send({.body = json_text(struct_json(*all)) + "\n"});
        };
        calls.call_all(questions, connections_topic, take, read_only_step(reply, respond));
    };
    router.get_later("/v1/connections", ask);
}

}  // namespace scrimp::app

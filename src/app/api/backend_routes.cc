#include "app/api/routes.h"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "admin/http/http.h"
#include "admin/views/answers.h"
#include "admin/views/typed_application.h"
#include "app/api/router.h"
#include "app/backend/backend.h"
#include "app/backend/deployment_driver.h"
#include "app/config/fields.h"
#include "base/strings.h"
#include "plan/input/target.h"
#include "plan/sites/cache_changes.h"
#include "problems/site_kinds.h"
#include "providers/providers.h"
#include "service/health/restarts.h"
#include "text/canonical.h"
#include "text/json.h"
#include "text/json_writer.h"

namespace scrimp::app {
namespace {

using Reply = std::shared_ptr<runtime::HttpReply>;

using Goal = service::Deployment::Goal;

struct Wish {
    std::optional<std::string> application{};
    std::string target{};  ///< If it is set, `application` is the name of that instance.
    bool wait = false;
    bool is_forced = false;
    std::optional<Duration> timeout{};
    std::optional<bool> on{};
    std::string reason{};
    std::string ticket{};
    std::string failure{};
};

struct Parts {
    Backend& backend;
    DeploymentDriver& deployments;
    BalancerReports& reports;
    boost::asio::io_context& loop;
    /// Returns this machine's applications, with the options that other machines have set.
    std::function<std::vector<service::Application>()> in_force;
};

/// Lists the sites whose copies the command discards. A deployment includes the applications that
/// share the target.
std::string cached_sites(const Parts& parts, const Wish& wish, bool is_deployment = false) {
    if (!wish.application) return plan::drained_caches(parts.in_force(), {});
    const std::string name(service::application_of_instance(*wish.application));
    std::set<std::string> names{name};
    if (is_deployment) {
        for (const auto& [other, site] : service::sharing_target(parts.backend.applications(),
                                                                 parts.backend.conditions(), name))
            names.insert(other);
    }
    return plan::drained_caches(parts.in_force(), names);
}

std::optional<std::string> read_application_name(Fields& fields, const Backend& backend) {
    const auto typed = fields.text("application");
    if (!typed) return std::nullopt;
    const Result<std::string> name = admin::application_meant(backend.applications(), *typed);
    if (!name) fields.refuse("application", name.error().message);
    return name.value_or(*typed);
}

bool is_this_machine(const std::string& host) {
    const Result<Endpoint> address = parse_ip(host);
    if (!address) return false;
    const auto own =
        providers::enumerate_network().value_or(std::vector<providers::InterfaceAddress>());
    return address->is_loopback() || address->is_unspecified() ||
           std::ranges::count(own, *address, &providers::InterfaceAddress::address) > 0;
}

void read_target(Fields& fields, const Backend& backend, Wish& wish) {
    const auto typed = fields.text("target");
    if (!typed) return;
    if (!wish.application) return fields.refuse("target", "needs an application");
    if (!backend.must_serve(wish.application)) return;  // The action reports that.
    const Result<plan::PortTarget> target = plan::parse_port_target(canonical::plain_text(*typed));
    if (!target) return fields.refuse("target", target.error().message);
    const auto instance_on = [&](const std::string& host) {
        wish.target = plan::target_text(plan::PortTarget{.host = host, .port = target->port});
        return service::instance_at(backend.applications(), *wish.application, wish.target);
    };
    Result<std::string> instance = instance_on(target->host);
    if (!instance && is_this_machine(target->host)) instance = instance_on("localhost");
    if (!instance) return fields.refuse("target", instance.error().message);
    wish.application = *instance;
}

void read_wait(Fields& fields, Wish& wish) {
    wish.wait = fields.flag("wait").value_or(false);
    wish.timeout = fields.duration("timeout", step_timeout_min, step_timeout_max);
}

void read_drain(Fields& fields, Wish& wish) {
    read_wait(fields, wish);
    wish.is_forced = fields.flag("force").value_or(false);
}

void read_deploy(Fields& fields, Wish& wish) {
    wish.is_forced = fields.flag("force").value_or(false);
    wish.timeout = fields.duration("timeout", step_timeout_min, step_timeout_max);
    wish.ticket = fields.text("ticket").value_or("");
    wish.failure = fields.text("failure").value_or("");
    if (wish.ticket.empty() && !wish.application)
        fields.refuse("application", "must be an application name");
}

void read_maintenance_fields(Fields& fields, Wish& wish) {
    wish.on = fields.flag("on");
    wish.reason = fields.text("reason").value_or("");
    for (const char* const key : {"node", "all-balancers"}) {
        if (!fields.is_given(key)) continue;
        fields.refuse(key,
                      "is only valid on a load balancer; maintenance that is set on a backend "
                      "applies to all balancers");
    }
    if (!fields.is_given("on")) fields.refuse("on", "must be true or false");
}

void begin(const Parts& parts, Goal goal, const Wish& wish, const Reply& reply) {
    const auto progress = std::make_shared<AdminProgress>(reply);
    if (goal == Goal::Drain) report_drained_caches(*progress, cached_sites(parts, wish));
    const std::string emptied = goal == Goal::Deploy ? cached_sites(parts, wish, true) : "";
    parts.deployments.begin(
        goal, wish.application, wish.target, wish.timeout, wish.is_forced,
        {.progress = [progress](const std::string& sentence) { progress->report(sentence); },
         .done =
             [progress](const service::DeploymentEnded& end) {
                 progress->finish(end.is_success, end.sentence, end.awaited, end.code);
             },
         .is_gone = [progress] { return progress->gone(); },
         .run =
             [reply, progress, emptied](auto ticket) {
                 if (!emptied.empty())
                     progress->report("this deployment empties the cache of " + emptied);
                 reply->line(json_text({{"run", std::to_string(ticket)}}));
             }});
}

void drain(const Parts& parts, const Wish& wish, const Reply& reply) {
    if (wish.wait) return begin(parts, Goal::Drain, wish, reply);
    const Result<void> withdrawn = parts.backend.withdraw(wish.application);
    if (withdrawn) parts.backend.keep_drain(wish.application);
    AdminProgress progress(reply);
    report_drained_caches(progress, cached_sites(parts, wish));
    progress.finish(withdrawn.has_value(), withdrawn
                                               ? "draining is announced; with --wait this command "
                                                 "returns when it is safe to stop"
                                               : withdrawn.error().message);
}

bool is_any_in_state(const Backend& backend, const Wish& wish, service::Availability state) {
    return std::ranges::any_of(backend.conditions(wish.application),
                               [state](const auto& each) { return each.condition.state == state; });
}

void make_ready(const Parts& parts, const Wish& wish, const Reply& reply) {
    const Result<void> resumed = parts.backend.resume(wish.application);
    if (resumed) parts.deployments.handle_undrained(wish.application);
    if (resumed && wish.wait) return begin(parts, Goal::Undrain, wish, reply);
    if (resumed && is_any_in_state(parts.backend, wish, service::Availability::Maintenance)) {
        return AdminProgress(reply).finish(
            true,
            "the drain has ended, but maintenance is still on. To end it, run `scrimplb "
            "maintenance off`");
    }
    AdminProgress(reply).finish(resumed.has_value(),
                                resumed ? "the drain has ended: traffic returns after a fresh "
                                          "health check; use --wait to wait until then"
                                        : resumed.error().message);
}

void deploy(const Parts& parts, const Wish& wish, const Reply& reply) {
    if (wish.ticket.empty()) return begin(parts, Goal::Deploy, wish, reply);
    std::int64_t ticket = 0;
    std::from_chars(wish.ticket.data(), wish.ticket.data() + wish.ticket.size(), ticket);
    const bool is_known = parts.deployments.handle_command(ticket, wish.failure);
    AdminProgress(reply).finish(is_known, is_known ? "the deployment continues"
                                                   : "no deployment with this ticket is under way");
}

Backend::Said finish_when_served(boost::asio::io_context& loop,
                                 const std::vector<service::DeliveryReader>& parts,
                                 const Reply& reply, const std::string& cached = "") {
    return [&loop, parts, cached,
            progress = AdminProgress(reply)](const Result<std::string>& said) mutable {
        if (!said) return progress.finish(false, said.error().message);
        report_drained_caches(progress, cached);
        await_delivery(loop, progress,
                       {.parts = parts, .done = *said, .timeout = balancers_awaited_longest});
    };
}

std::string maintenance_on_balancers(const BalancerReports& reports, const Wish& wish) {
    for (const admin::FaultRow& each : reports.withheld()) {
        if (each.problem.is(problems::maintenance) &&
            equal_but_for_case(wish.application.value_or(each.application), each.application))
            return ". However, " + join_sentences(each.problem.cause, each.problem.fix);
    }
    return "";
}

void maintain(const Parts& parts, const Wish& wish, const Reply& reply) {
    // A refused application does not keep the whole machine from returning to service.
    std::vector<std::string> named;
    if (!*wish.on && wish.application) named.push_back(*wish.application);
    std::vector<service::DeliveryReader> awaited{parts.reports.watch(std::move(named))};
    if (!*wish.on) {
        awaited.emplace_back([parts, wish] { return parts.backend.first_check(wish.application); });
    }
    const Backend::Said finish =
        finish_when_served(parts.loop, awaited, reply, *wish.on ? cached_sites(parts, wish) : "");
    parts.backend.set_maintenance(
        *wish.on, wish.application, wish.reason, [parts, wish, finish](Result<std::string> said) {
            if (said && !*wish.on &&
                is_any_in_state(parts.backend, wish, service::Availability::Draining))
                *said += ", but a drain continues. To end it, run `scrimplb undrain`";
            if (said && !*wish.on) *said += maintenance_on_balancers(parts.reports, wish);
            finish(said);
        });
}

admin::Response no_weights() {
    return admin::problem(404,
                          "this node is a load balancer: set a weight on the backend, or in "
                          "load-balancer-config.applications",
                          admin::reason::wrong_role);
}

admin::Response weight_page(const Backend& backend, const std::string& typed) {
    const Result<std::string> name = admin::application_meant(backend.applications(), typed);
    const auto known = name.and_then([&](const auto& each) { return backend.must_serve(each); });
    if (!known) return admin::problem(404, known.error().message);
    const int configured = std::ranges::find(backend.applications(), *name, [](const auto& each) {
                               return each.name.text();
                           })->weight;
    const auto set = backend.weights().find(*name);
    const admin::WeightAnswer answer{set == backend.weights().end() ? configured : set->second,
                                     configured};
    return {.body = json_text(struct_json(answer)) + "\n"};
}

}  // namespace

void report_drained_caches(AdminProgress& progress, const std::string& sites) {
    if (sites.empty()) return;
    progress.report("the cache of " + sites + " is emptied as soon as a healthy backend serves it");
}

void add_backend_pages(HttpRouter& router, Backend* backend, DeploymentDriver* deployments,
                       BalancerReports* reports, HttpRouter::Action of_node,
                       const std::function<std::vector<service::Application>()>& in_force) {
    using Act = void (*)(const Parts&, const Wish&, const Reply&);
    const auto action = [&](Act act, void (*read)(Fields&, Wish&)) -> HttpRouter::Action {
        return [=, &loop = router.loop()](const admin::Request& request, const Reply& reply) {
            if (backend == nullptr) {
                return reply->send(admin::problem(
                    404,
                    "this node is a load balancer: run this on the backend that serves the "
                    "application, or stop this balancer's traffic to that backend: scrimplb "
                    "maintenance on --node NAME",
                    admin::reason::wrong_role));
            }
            Wish wish;
            const Result<void> valid = read_body(request.body, [&](Fields& fields) {
                wish.application = read_application_name(fields, *backend);
                if (act != maintain) read_target(fields, *backend, wish);
                read(fields, wish);
            });
            if (!valid) return reply->send(admin::problem(400, valid.error().message));
            act({*backend, *deployments, *reports, loop, in_force}, wish, reply);
        };
    };
    router.post("/v1/drain", action(drain, read_drain), "/v1/status");
    router.post("/v1/ready", action(make_ready, read_wait), "/v1/status");
    router.post("/v1/deploy", action(deploy, read_deploy), "/v1/status");
    const auto maintenance = [backend, of_node = std::move(of_node),
                              own = action(maintain, read_maintenance_fields)](
                                 const admin::Request& request, const Reply& reply) {
        const Json body = parse_json(request.body).value_or(Json());
        const bool is_own = backend != nullptr && !backend->applications().empty() &&
                            !body.contains("node") && !body.contains("all-balancers");
        (is_own || !of_node ? own : of_node)(request, reply);
    };
    router.post("/v1/maintenance", maintenance, "/v1/status");
}

void add_weight_page(HttpRouter& router, Backend* backend, BalancerReports* reports) {
    const auto answer = [backend, reports, &loop = router.loop()](const admin::Request& request,
                                                                  const auto& reply) {
        if (backend == nullptr) return reply->send(no_weights());
        std::string application;
        std::optional<std::uint8_t> weight;
        const Result<void> read = read_body(request.body, [&](Fields& fields) {
            application = read_application_name(fields, *backend).value_or("");
            if (application.empty()) fields.refuse("application", "must be an application name");
            if (const auto said = fields.number("weight", 1, service::announced_weight_max)) {
                weight = static_cast<std::uint8_t>(*said);
            }
        });
        if (!read) return reply->send(admin::problem(400, read.error().message));
        backend->set_weight(
            application, weight,
            finish_when_served(loop, {reports->watch(service::scope_of(application))}, reply));
    };
    router.post("/v1/weight", answer);
    router.get("/v1/weight", [backend](const admin::Request& request) {
        auto query = request.query;
        return backend == nullptr ? no_weights() : weight_page(*backend, query["application"]);
    });
}

}  // namespace scrimp::app

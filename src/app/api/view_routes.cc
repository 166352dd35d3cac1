#include "app/api/routes.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>

#include "admin/dashboard/dashboard.h"
#include "admin/dashboard/troubleshooting_page.h"
#include "admin/http/http.h"
#include "admin/http/index.h"
#include "admin/judgement/cache_notes.h"
#include "admin/views/explain.h"
#include "admin/views/lists.h"
#include "admin/views/status.h"
#include "app/balancer/request_log.h"
#include "base/ascii.h"
#include "base/strings.h"
#include "proxy/engines.h"
#include "runtime/drivers/health_driver.h"
#include "service/input/site.h"
#include "text/dates.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

/// Answers in the format that the request asks for.
template <class View, class Text>
admin::Response respond(const admin::Request& request, const View& view,
                        std::string (*json)(const View&), const Text& text) {
    const Result<admin::Format> format = admin::format_of(request);
    if (!format) return admin::problem(400, format.error().message);
    if (*format == admin::Format::Json) return {.body = json(view)};
    return {.content_type = std::string(admin::text_type), .body = text(view)};
}

using Reply = std::shared_ptr<runtime::HttpReply>;

/// Shorter than the time for which the command line waits.
constexpr Duration trial_longest = std::chrono::seconds{8};
constexpr const char* late_remedy =
    "; visitors get 504 after the application's read-timeout, a minute by default: raise it if "
    "the work takes longer";

/// If no client of the subject is served, the response is marked as degraded: `scrimplb explain`
/// exits with 3.
void send_explanation(const admin::Request& request, const admin::ExplainView& view,
                      const Reply& reply) {
    admin::Response response = respond(request, view, admin::explain_json, admin::explain_text);
    response.degraded = !view.served();
    reply->send(response);
}

/// Returns a check that accepts every status. Returns nothing if the subject is not the URL of a
/// site, since no other port of this machine is to be asked.
std::optional<service::Check> trial_of(const std::string& url, const admin::RoutesView& routes,
                                       const LoadBalancerConfig& config) {
    const auto parsed = service::parse_url(url, [](const std::string& domain) { return domain; });
    if (!parsed || !ascii::is_visible(url)) return std::nullopt;
    const auto& [origin, target] = *parsed;
    const bool tls = origin.scheme == service::Scheme::Https;
    if (!tls && origin.scheme != service::Scheme::Http) return std::nullopt;
    const std::string host = service::Site{.domains = origin.domains, .port = origin.port}.text();
    const std::uint16_t port =
        origin.port.value_or(tls ? config.render.https_port : config.render.http_port);
    const auto listens = [port](const admin::RouteRow& route) {
        return route.listen_port == port && route.protocol != "tcp" && route.protocol != "udp";
    };
    const bool is_ours = port == config.render.http_port || port == config.render.https_port ||
                         std::ranges::any_of(routes.routes, listens);
    if (!is_ours || config.generator_target.empty()) return std::nullopt;
    return service::Check{.kind = service::CheckKind::Http,
                          .tls = tls,
                          .is_remote = true,
                          .port = port,
                          .path = target.starts_with('/') ? target : "/" + target,
                          .host = host,
                          .headers = {{"User-Agent", "scrimplb-explain"}},
                          .statuses = {{200, 999}},
                          .timeout = trial_longest,
                          .keeps_head = true};
}

admin::TrialRequest result_of(const std::string& url, const service::CheckOutcome& outcome,
                              Duration took) {
    const std::string& reason = outcome.reason;
    admin::TrialRequest trial{.url = url, .status = outcome.status()};
    if (trial.status != 0) {
        trial.result = "status " + std::to_string(trial.status) + " after " + rough_text(took);
        if (trial.status == 403) trial.result += " (the request came from 127.0.0.1)";
        if (trial.status == 504) trial.result += late_remedy;
    } else if (reason == service::reason::timeout) {
        trial.result = "no answer in " + rough_text(trial_longest) + late_remedy;
    } else {
        trial.result = reason == service::reason::refused ? "connection refused"
                                                          : service::words_of_reason(reason);
    }
    return trial;
}

void requests_page(RequestLog* log, const admin::Request& request, const Reply& reply) {
    if (log == nullptr) {
        return reply->send(admin::problem(
            404,
            "this node is a backend, and requests are logged by the balancers: run this on one",
            admin::reason::wrong_role));
    }
    auto given = request.query;
    admin::RequestQuery query{.site = given["site"],
                              .failures_only = given["failures"] == "true",
                              .after = printable(given["after"]),
                              .visitor = given["visitor"],
                              .status = given["status"]};
    if (const Result<void> valid = admin::check_filters(query); !valid)
        return reply->send(admin::problem(400, valid.error().message));
    if (given.contains("lines"))
        query.lines = ascii::parse_integer<std::size_t>(given["lines"]).value_or(SIZE_MAX);
    if (query.lines > admin::listed_requests_max)
        return reply->send(admin::problem(
            400, "lines: must be a number up to " + std::to_string(admin::listed_requests_max)));
    const auto send = [request, reply](const admin::RequestList& list) {
        reply->send(respond(request, list, admin::requests_json, admin::requests_text));
    };
    log->read(query, read_only_step(reply, send));
}

void explain_page(boost::asio::io_context& loop, NodeViews& views, const LoadBalancerConfig& config,
                  const std::function<void(const std::string&)>& resume_visits,
                  const admin::RequestList& failures, const admin::Request& request,
                  const Reply& reply) {
    const auto subject = request.query.find("of");
    if (subject == request.query.end() || subject->second.empty()) {
        return reply->send(admin::problem(
            400,
            "of: must be a URL, a domain, an address, or the name of a machine or an application"));
    }
    const admin::MembersView members = views.members();
    const admin::RoutesView routes = views.routes();
    const admin::StatusView status = views.status(routes);
    Result<admin::ExplainView> view =
        admin::explain(subject->second, {.members = members,
                                         .status = status,
                                         .routes = views.routes_anything() ? &routes : nullptr,
                                         .own = views.own_applications(),
                                         .table = views.routing_table()});
    if (!view) return reply->send(admin::problem(404, view.error().message));
    for (const admin::LoggedRequest& each : failures.requests) {
        view->explanations.front().findings.push_back(
            {"failed request", admin::request_text(each), each.at_ms / 1000});
    }
    std::string cached;  // The application of the URL, if it has a cache.
    for (const admin::RouteRow* const route :
         admin::routes_for(routes, admin::subject_of(subject->second), views.routing_table())) {
        if (route->has_cache) cached = route->application;
        resume_visits(route->application);
    }
    resume_visits(subject->second);  // The subject may be an application's name.
    const auto trial =
        views.routes_anything() ? trial_of(subject->second, routes, config) : std::nullopt;
    const bool needs_header = !config.render.proxy_protocol_from.empty() &&
                              proxy::find_generator(config.generator)->expects_local_proxy_protocol;
    if (trial && needs_header) {
        view->explanations.front().findings.push_back(
            {"request",
             "is not sent: with proxy-protocol-from, " + config.generator +
                 " rejects requests from this machine that have no PROXY protocol header"});
    }
    if (!trial || needs_header) return send_explanation(request, *view, reply);
    const auto send = [=, untried = *std::move(view), url = subject->second,
                       began = runtime::now()](const service::CheckOutcome& outcome) {
        admin::ExplainView tried = untried;
        tried.request = result_of(url, outcome, runtime::now() - began);
        if (!cached.empty() && outcome.status() < 400) {
            tried.request->result += admin::uncached_note(
                "; this page is not cached", admin::cache_reason_in(outcome.head), cached);
        }
        send_explanation(request, tried, reply);
    };
    const auto run = std::make_shared<std::optional<runtime::CheckRun>>();
    run->emplace(loop, *trial, *parse_ip("127.0.0.1", trial->port),
                 [run, step = read_only_step(reply, send)](const service::CheckOutcome& outcome) {
                     step(outcome);
                     run->reset();
                 });
}

}  // namespace

void add_pages(HttpRouter& router, AdminSources given) {
    given.balancer == nullptr
        ? add_config_pages(router, nullptr, nullptr)
        : add_config_pages(router, &given.balancer->generations(), &given.balancer->deliveries());
    router.get("/", [](const admin::Request&) { return admin::dashboard_page(); });
    router.get("/troubleshooting",
               [](const admin::Request&) { return admin::troubleshooting_page(); });
    const LiveConfig& live = given.live;
    RequestLog* const log = given.balancer == nullptr ? nullptr : &given.balancer->request_log();
    const auto resume = given.resume_visits;
    const auto views = std::make_shared<NodeViews>(std::move(given));
    router.get("/healthz", admin::health_page);
    router.get("/readyz", [views](const admin::Request& request) {
        return admin::readiness_page(request, views->readiness());
    });
    router.get("/v1/members", [views](const admin::Request& request) {
        return respond(request, views->members(), admin::members_json, admin::members_text);
    });
    router.get("/v1/status", [views](const admin::Request& request) {
        const admin::StatusView view = views->status();
        admin::Response response = respond(request, view, admin::status_json, admin::status_text);
        response.degraded = view.judged.is_degraded();
        // The dashboard computes ages from this clock, since the browser's own may be wrong.
        response.headers["Date"] = http_date(view.now);
        return response;
    });
    router.get("/v1/routes", [views](const admin::Request& request) {
        if (!views->routes_anything()) {
            return admin::problem(404, "this node is a backend; only a load balancer has routes",
                                  admin::reason::wrong_role);
        }
        return respond(request, views->routes(), admin::routes_json,
                       [&views](const admin::RoutesView& routes) {
                           return admin::routes_text(routes, views->status(routes).judged);
                       });
    });
    router.get("/v1/applications", [views](const admin::Request& request) {
        return respond(request, views->applications(), admin::applications_json,
                       admin::applications_text);
    });
    router.get_later("/v1/requests", [log](const admin::Request& request, const Reply& reply) {
        requests_page(log, request, reply);
    });
    router.get_later("/v1/explain", [views, log, resume, &live, &loop = router.loop()](
                                        const admin::Request& request, const Reply& reply) {
        const auto explain = [=, &live, &loop](const admin::RequestList& failures) {
            explain_page(loop, *views, live.config().load_balancer_config, resume, failures,
                         request, reply);
        };
        const auto subject = request.query.find("of");
        if (log == nullptr || subject == request.query.end()) return explain({});
        log->read({.site = subject->second, .failures_only = true, .lines = 3},
                  read_only_step(reply, explain));
    });
}

void add_index_page(HttpRouter& router, const std::string& role) {
    router.get("/v1", [&router, role](const admin::Request& request) {
        const Result<admin::Format> format = admin::format_of(request);
        if (!format) return admin::problem(400, format.error().message);
        const admin::IndexView view = admin::index_of(router.routes(), admin::openapi_json, role);
        if (*format == admin::Format::Json) {
            return admin::Response{.body = admin::index_json(view)};
        }
        return admin::Response{.content_type = std::string(admin::text_type),
                               .body = admin::index_text(view)};
    });
    router.get("/v1/openapi.json", [](const admin::Request&) {
        return admin::Response{.body = std::string(admin::openapi_json)};
    });
}

}  // namespace scrimp::app

#include "app/setup/await_site.h"

#include <algorithm>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "admin/https/passed_certificates.h"
#include "admin/judgement/own_sites.h"
#include "admin/judgement/typed_domain.h"
#include "admin/views/answers.h"
#include "app/setup/exposure.h"
#include "app/setup/invitation.h"
#include "app/setup/lasting_problems.h"
#include "app/setup/pending.h"
#include "app/setup/request.h"
#include "plan/sites/overruled.h"
#include "problems/catalogue.h"
#include "proxy/generator/generator.h"
#include "service/acme/steps.h"
#include "service/application/local.h"
#include "service/application/page_path.h"
#include "service/routing/places.h"

namespace scrimp::app {
namespace {

using admin::OrderState;

/// What one balancer routes for the application's site.
struct RoutedSite {
    bool tls = true;
    admin::SiteCertificate certificate{};
    admin::FaultRow fault{};  ///< Why it cannot connect to the application.
    std::vector<std::string> closed_paths{};
};

RoutedSite routed_by(const std::string& balancer, const std::vector<admin::SiteReport>& reports,
                     const service::Application& application) {
    RoutedSite site{.tls = !service::is_plain(application, proxy::RenderOptions().http_port)};
    for (const admin::SiteReport& report : reports) {
        if (report.balancer != balancer) continue;
        site.tls = report.tls;
        site.fault = {.node = balancer, .problem = report.problem, .reason = report.probe_reason};
        site.closed_paths = report.closed;
        for (const admin::SiteApplication& each : report.applications) {
            if (application.name.folded() == lower(each.name)) site.certificate = each.certificate;
        }
    }
    if (auto& certificate = site.certificate; !certificate.problem && !certificate.gap.empty()) {
        certificate.problem = problems::from_older_node("", "The certificate " + certificate.gap);
    }
    return site;
}

std::string url_of(const service::Application& application, const std::string& domain, bool tls) {
    const bool is_stream = service::is_stream(application.protocol);
    const std::uint16_t port = application.listen_port;
    const std::string host =
        admin::typed_domain(domain) +
        (!is_stream && port == (tls ? 443 : 80) ? "" : ":" + std::to_string(port));
    if (is_stream) return std::string(service::name_of(application.protocol)) + "://" + host;
    const auto& paths = application.options->paths;
    return (tls ? "https://" : "http://") + host + (paths.empty() ? "/" : paths.front());
}

/// Returns the problem that `scrimplb apps` shows for the application, unless it is up.
Problem listed_problem(const service::Application& application, const NodeClient& node) {
    const auto view = node.view<admin::ApplicationsAnswer>("/v1/applications");
    if (!view) return {};
    for (const auto& [name, port, site] : view->applications) {
        const bool is_it =
            application.name.folded() == lower(name) && port == application.listen_port;
        if (is_it && site.state != admin::SiteState::Up) return site.problem;
    }
    return {};
}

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

/// "answers 200". The error is why a visitor would get no answer from the application.
Result<std::string> visit(const service::Application& application, const std::string& host,
                          const Endpoint& to, bool tls) {
    using enum service::Protocol;
    if (application.protocol != Http && application.protocol != Https) return "is routed";
    if (service::passes_tls(application)) return "is routed";  // It may speak anything within TLS.
    const auto& paths = application.options->paths;
    const Result<int> status = try_request(to, tls, host, paths.empty() ? "/" : paths.front());
    if (!status) return fail("does not answer (" + status.error().message + ")");
    const std::string said = "answers " + std::to_string(*status);
    return *status < 500 ? Result<std::string>(said) : fail(said);
}

/// What the user can do if a request for the application fails.
std::string next_step(const service::Application& application, const std::string& domain,
                      const RoutedSite& site, const std::string& balancer) {
    const std::string_view path = service::without_slash(service::paths_of(application).front());
    for (const std::string& closed : site.closed_paths) {
        if (service::directory_of_index(closed) != path) continue;
        return fmt::format(
            "{0}{1} is closed, because it was protected by a machine that no longer serves it. Set "
            "the access rule again, or run `scrimplb release {0}{1}` on {2}",
            domain, closed, balancer);
    }
    const service::Options& options = *application.options;
    const bool has_log = options.folder.empty() && options.redirect_to.empty();
    return fmt::format("see {}`scrimplb explain {}` on {}",
                       has_log ? "the application's log, and " : "", domain, balancer);
}

/// The lines of the report, by topic.
using Lines = std::vector<std::pair<std::string_view, std::string>>;
constexpr std::string_view unconfirmed = "unconfirmed";

Result<void> try_balancer(const service::Application& application, const std::string& domain,
                          const KnownBalancer& balancer, const RoutedSite& site, Lines& lines) {
    if (site.certificate.order == OrderState::Ordering) {
        return fail(balancer.name + " is ordering the certificate");
    }
    const Problem& problem = site.certificate.problem;
    if (site.certificate.order == OrderState::Paused) {
        lines.emplace_back(unconfirmed, balancer.name + " reports: " + problem.text());
    } else if (problem && lines.empty()) {
        // While the order waits for the DNS, the last line of the report says what to do.
        const bool is_waiting = site.certificate.order == OrderState::Waiting;
        lines.emplace_back("certificate", is_waiting ? problem.cause : problem.text());
    }
    const std::string url = url_of(application, domain, site.tls);
    // The tunnel admits only gossip to a balancer.
    const Endpoint& entrance = balancer.is_tunnelled ? *balancer.tunnel_endpoint : balancer.address;
    const Endpoint to{.ip = entrance.ip, .port = application.listen_port};
    const bool is_udp = application.protocol == service::Protocol::Udp;
    if (const auto reached = is_udp ? Result<void>() : try_connection(to); !reached) {
        lines.emplace_back(unconfirmed, balancer.name + " routes " + url + ", but " + to.text() +
                                            " cannot be reached from here (" +
                                            reached.error().message +
                                            "): open that port for visitors");
        return {};
    }
    const Result<std::string> said = visit(application, domain, to, site.tls);
    const std::string line =
        url + " " + (said ? *said : said.error().message) + " through " + balancer.name;
    if (!said && !balancer.is_self && service::is_local(application)) {
        lines.emplace_back(
            unconfirmed,
            line +
                ", which cannot reach a target that is local to this machine. Serve the site on "
                "that balancer too, or make the application listen on the private address");
        return {};
    }
    if (!said) return fail(line + ": " + next_step(application, domain, site, balancer.name));
    lines.emplace_back("site", line);
    if (service::passes_tls(application)) {
        const std::pair<std::string_view, std::string> warning{
            "warning", admin::wide_certificate_warning(
                           application, presented_names(to, service::sample_host_of(domain)))
                           .text()};
        if (!warning.second.empty() && std::ranges::count(lines, warning) == 0)
            lines.push_back(warning);
    }
    return {};
}

Error with_advice(const Error& error, const service::Application& application,
                  const NodeClient& node) {
    const service::Options& options = *application.options;
    if (!service::uses_port(options) || !options.application_host.empty()) return error;
    const bool is_udp = application.protocol == service::Protocol::Udp;
    return with_firewall_advice(error, {application.application_port, is_udp, !is_udp}, node);
}

/// The tunnel is only relevant for other machines, and its status is costly with many sites.
Result<std::vector<KnownBalancer>> balancers_to_visit(const NodeClient& node) {
    Result<std::vector<KnownBalancer>> balancers = listed_balancers(node);
    if (balancers && !std::ranges::all_of(*balancers, &KnownBalancer::is_self))
        add_tunnel_facts(node, *balancers);
    return balancers;
}

Result<std::string, ActionError> ask_if_served(const NodeClient& node,
                                               const CommandOptions& command,
                                               const service::DeliveryScope& scope) {
    Json body{{"timeout", timeout_text(command)}};
    if (scope) body["applications"] = *scope;
    return node.act("/v1/served", body,
                    [&command](const std::string& line) { command.report("balancers", line); });
}

bool is_delayed(const ActionError& error) {
    return is_delivery_delay(problems::kind_with_code(error.code));
}

/// A balancer that has joined during the wait may have rejected the application, which is an error
/// even with --allow-pending.
Result<int> handle_site_timeout(const Error& reason, const service::DeliveryScope& scope,
                                const NodeClient& node, const CommandOptions& command) {
    if (command.allows_pending) {
        const auto served = ask_if_served(node, {.timeout = std::chrono::seconds{1}}, scope);
        if (!served && !is_delayed(served.error())) return fail(served.error().message);
    }
    return leave_pending(reason, node, command);
}

}  // namespace

std::string timeout_text(const CommandOptions& command) {
    const auto seconds = std::chrono::ceil<std::chrono::seconds>(command.timeout).count();
    return std::to_string(std::max<std::int64_t>(seconds, 1)) + "s";
}

void reload_node(const NodeClient& node) {
    // A mistake in another file fails the reload, but does not keep this one from being read.
    (void)node.act("/v1/reload", {{"wait", false}});
}

Result<void> await_served(const NodeClient& node, const CommandOptions& command,
                          const service::DeliveryScope& scope) {
    const auto served = ask_if_served(node, command, scope);
    if (!served) return fail(served.error().message);
    command.report("balancers", *served);
    return {};
}

Result<std::vector<admin::SiteReport>> ask_balancers(const NodeClient& node,
                                                     const std::string& domain, std::uint16_t port,
                                                     std::uint16_t probe, bool retries) {
    const auto view = node.view<admin::SiteView>(
        "/v1/site?domain=" + runtime::percent_encoded(domain) + "&port=" + std::to_string(port) +
        "&probe=" + std::to_string(probe) + (retries ? "&retry=true" : ""));
    return view.map([](const admin::SiteView& site) { return site.balancers; });
}

std::vector<Overruled> find_overruled(const std::vector<admin::SiteReport>& reports,
                                      const std::string& domain) {
    std::vector<Overruled> found;
    std::set<std::pair<std::string, std::string>> known;
    for (const admin::SiteReport& report : reports) {
        for (const auto& option : report.overruled) {
            if (!known.emplace(option.path, option.key).second) continue;
            found.push_back({option, plan::overruled_text(option, domain, report.balancer)});
        }
    }
    return found;
}

Result<int> await_site(const service::Application& application, const std::string& domain,
                       const NodeClient& node, const CommandOptions& command) {
    const service::DeliveryScope scope = service::scope_of(application.name.text());
    if (const auto served = ask_if_served(node, command, scope); !served) {
        if (is_delayed(served.error())) return leave_pending(served.error(), node, command);
        return fail(served.error().message);
    }
    Lines lines;
    std::set<OrderState> orders;
    bool awaits_txt = false;
    bool is_first = true;
    Problem lasting;
    // An attempt that succeeds is the last one, so a lasting problem is returned in `lasting`.
    const auto retry_unless_lasting = [&lasting](const Problem& problem) -> Result<void> {
        if (!is_lasting(problem)) return fail(problem.text());
        lasting = problem;
        return {};
    };
    const Result<void> answers = command.retry([&]() -> Result<void> {
        lines.clear();
        orders.clear();
        Result<void> works = check_routed(application, node);
        if (!works) {
            const Problem problem = listed_problem(application, node);
            return problem ? retry_unless_lasting(problem) : works;
        }
        const bool has_port = service::uses_port(*application.options);
        const auto sites = ask_balancers(node, domain, application.listen_port,
                                         has_port ? application.application_port : 0,
                                         std::exchange(is_first, false));
        const auto balancers =
            sites.and_then([&](const auto&) { return balancers_to_visit(node); });
        if (!balancers) return tl::unexpected(balancers.error());
        for (const KnownBalancer& each : *balancers) {
            if (!works) break;
            const RoutedSite site = routed_by(each.name, *sites, application);
            const bool is_astray =
                site.certificate.order == OrderState::Issued && site.certificate.problem;
            orders.insert(is_astray ? OrderState::None : site.certificate.order);
            if (site.certificate.order == OrderState::Waiting)
                awaits_txt = site.certificate.awaits_txt;
            if (site.fault.problem) {
                return retry_unless_lasting(unreachable_problem(application, site.fault, node));
            }
            works = try_balancer(application, domain, each, site, lines);
        }
        return works;
    });
    if (lasting) return fail(lasting.text());
    if (!answers) {
        return handle_site_timeout(with_advice(answers.error(), application, node), scope, node,
                                   command);
    }
    for (const auto& [topic, text] : lines) command.report(topic, text);
    if (service::is_standby(application)) {
        command.report("standby",
                       "this backend receives requests only while no regular backend is healthy; "
                       "Scrimp LB does not copy the application's data to it");
    }
    report_port_to_open(application, node, command);
    if (orders == std::set<OrderState>{OrderState::Issued}) {
        command.report("certificate", "is issued, and will be renewed in time");
    } else if (orders.contains(OrderState::Waiting)) {
        command.report("next",
                       std::string("the certificate is issued automatically once the DNS ") +
                           (awaits_txt ? "has that record" : "points to a balancer"));
    } else if (!orders.contains(OrderState::Paused)) {
        command.report("next",
                       "point the DNS record of " + admin::typed_domain(domain) +
                           " to the balancer's public address, if it does not lead there yet");
    }
    return std::ranges::count(lines, unconfirmed, &Lines::value_type::first) > 0 ? exit_unconfirmed
                                                                                 : 0;
}

}  // namespace scrimp::app

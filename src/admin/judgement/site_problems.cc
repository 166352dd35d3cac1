#include "admin/judgement/site_problems.h"

#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "admin/judgement/cluster_problems.h"
#include "admin/judgement/typed_domain.h"
#include "admin/judgement/words.h"
#include "base/endpoint.h"
#include "problems/cluster_kinds.h"
#include "problems/site_kinds.h"
#include "service/health/fastcgi_check.h"
#include "service/table/places.h"
#include "service/tunnel/addresses.h"
#include "service/tunnel/served_ports.h"

namespace scrimp::admin {
namespace {

constexpr const char* check_the_log = "Check the application's log.";

/// Returns "shop on b1", or "shop at 192.168.1.50:8123" for another device.
std::string app_name(const AppTarget& target) {
    if (target.device.empty()) return target.application + " on " + target.machine;
    const bool is_ipv6 = target.device.find(':') != std::string::npos;
    return fmt::format("{} at {}{}", target.application,
                       is_ipv6 ? "[" + target.device + "]" : target.device,
                       target.port == 0 ? "" : fmt::format(":{}", target.port));
}

/// Returns " on port 8080" unless app_name() has the port or it is not known.
std::string port_phrase(const AppTarget& target) {
    return target.port == 0 || !target.device.empty() ? ""
                                                      : fmt::format(" on port {}", target.port);
}

/// What to do if a firewall may be between the balancer and a healthy application.
std::string firewall_fix(const AppTarget& target) {
    if (target.is_tunnelled) {
        if (target.machine != this_machine) {
            return fmt::format("Run `scrimplb status` on {} to see what blocks the connection.",
                               target.machine);
        }
        return fmt::format("Allow {} the interface {} in this machine's firewall.",
                           target.device.empty() ? "connections on" : "forwarding from",
                           service::tunnel_interface);
    }
    return fmt::format("Allow {} for the balancers in the firewall of {}.",
                       target.port == 0 ? "its port" : fmt::format("port {}", target.port),
                       target.device.empty() ? target.machine : target.device);
}

std::string with_details(std::string sentence, std::string_view details) {
    return as_sentence(details.empty() ? sentence : sentence.append(": ").append(details));
}

Problem planned_problem(const AppTarget& target, service::Availability state,
                        std::string_view details) {
    const std::string app = app_name(target);
    return {&problems::maintenance, target.application,
            state == service::Availability::Draining
                ? app + " is draining and receives no new requests."
                : with_details(app + " is in maintenance", details)};
}

Problem loopback_problem(const AppTarget& target, std::string_view reason) {
    const std::string app = app_name(target);
    const auto problem = [&target](std::string cause, std::string fix) {
        return Problem{&problems::app_loopback_only, target.application, std::move(cause),
                       std::move(fix)};
    };
    if (reason == service::reason::only_local) {
        return problem(app + " listens only on 127.0.0.1, which the balancers cannot reach.",
                       "Make it listen on 0.0.0.0 or on the machine's private address.");
    }
    if (reason == service::reason::only_ipv6_local) {
        return problem(app + " listens only on ::1, but the tunnel supports only IPv4.",
                       "Make it listen on 127.0.0.1.");
    }
    if (reason != service::reason::local) return {};
    return problem(app +
                       " is only reachable from its own machine, so the other balancers respond "
                       "with 503.",
                   "Serve it on every balancer, or make it listen on the private address and run "
                   "`scrimplb serve` again.");
}

/// Explains why no connection to the application is made, or why it does not respond.
Problem connection_problem(const AppTarget& target, std::string_view code,
                           std::string_view details) {
    const std::string& name = target.application;
    const std::string app = app_name(target);
    const std::string port = port_phrase(target);
    const bool is_observed = !target.observer.empty();
    if (details.starts_with(service::php_fpm_is_stopped)) {
        return {&problems::app_not_listening, name, fmt::format("{} is down: {}.", app, details),
                "Start php-fpm. With systemd, run `systemctl start --all 'php*-fpm.service'`."};
    }
    if (code == service::reason::refused) {
        if (!is_observed) {
            return {&problems::app_not_listening, name, app + " is not listening" + port + ".",
                    "Start the application."};
        }
        return {&problems::app_not_listening, name,
                fmt::format("{} refuses connections from {}{}.", app, target.observer, port),
                "Start the application if it is not running. Otherwise, a firewall rejects the "
                "connections. " +
                    firewall_fix(target)};
    }
    // A balancer adds details to a timeout only if its probe has connected.
    if (code == service::reason::timeout && is_observed && !details.empty()) {
        return {&problems::app_timeout, name, app + " accepts connections but does not respond.",
                "Check the application's log, and restart it if it hangs."};
    }
    if (code == service::reason::timeout) {
        if (!is_observed) {
            return {&problems::app_timeout, name, app + " does not respond in time" + port + ".",
                    target.device.empty()
                        ? "Check the application's log, and restart it if it hangs."
                        : "Check that the device is switched on and has that address."};
        }
        return {&problems::app_timeout, name,
                fmt::format("{} does not respond to {}{}.", app, target.observer, port),
                firewall_fix(target)};
    }
    if (code != service::reason::unreachable) return {};
    return {&problems::app_unreachable, name,
            with_details(app + " cannot be reached" + port, details),
            is_observed             ? firewall_fix(target)
            : target.device.empty() ? check_machine_fix(target.machine)
                                    : "Check the address, and that the device is switched on."};
}

/// Explains a response that the health check or the balancer does not accept.
Problem response_problem(const AppTarget& target, std::string_view code, std::string_view details) {
    const std::string& name = target.application;
    const std::string app = app_name(target);
    if (code == service::reason::handshake_failed) {
        return {&problems::app_tls_failed, name, "The TLS handshake with " + app + " fails.",
                "If the application uses plain HTTP, set its `protocol` to `http`."};
    }
    if (code == service::reason::untrusted) {
        return {&problems::app_untrusted, name,
                with_details("The certificate of " + app +
                                 " is not trusted, so the proxy sends no requests to it",
                             details),
                "Check that the target's name still leads to your server, and renew its "
                "certificate. For a private CA, set `backend-ca-location`. If the certificate is "
                "now self-signed on purpose, set the site's `verify-backend` to `false`."};
    }
    // scrimplb-fetch makes HTTPS checks, and has only these words for a failed handshake.
    if (code == service::reason::code_mismatch && details.starts_with("no TLS with ")) {
        return {&problems::app_tls_failed, name,
                "The TLS handshake with " + app + " fails in its health check.",
                "If the application uses plain HTTP, set its `protocol` and the `type` of its "
                "health check to `http`."};
    }
    if (code == service::reason::requests_fail) {
        return {&problems::app_errors, name,
                details.starts_with('5')
                    ? fmt::format("{} responds to requests with status {}.", app, details)
                    : with_details("Requests to " + app + " fail", details),
                check_the_log};
    }
    if (code == service::reason::command_failed) {
        return {&problems::health_check_failed, name,
                as_sentence(fmt::format("The health check command of {} {}", app,
                                        details.empty() ? "fails" : details)),
                fmt::format("Run that command on {} to see why.", target.machine)};
    }
    const bool is_status = !details.empty() && details.front() >= '0' && details.front() <= '9';
    return {&problems::health_check_failed, name,
            code == service::reason::code_mismatch && is_status
                ? fmt::format("{} responds to its health check with status {}.", app, details)
                : with_details(app + " fails its health check", details),
            check_the_log};
}

Problem rejection_problem(const service::Refusal& refusal, const std::string& balancer,
                          const std::string& backend) {
    using enum service::RefusalKind;
    const std::string& name = refusal.application;
    if (refusal.kind == UnreadableFile) {
        return {&problems::site_rejected, backend, as_sentence(refusal.reason + " on " + backend),
                fmt::format("Run `scrimplb status` on {} to see which file it is.", backend)};
    }
    if (refusal.kind == HeldBack) {
        return {&problems::app_held_back, name,
                fmt::format("{} sends no requests to {} on {}, because the application failed "
                            "several times within minutes.",
                            balancer, name, backend),
                "Check the application's log. Requests resume automatically if it stays healthy."};
    }
    if (refusal.is_served) {
        return {&problems::guards_differ, name,
                fmt::format("{} applies stricter access rules to {} than {} announces ({}).",
                            balancer, name, backend, refusal.reason),
                "Set the same access rules on every backend of the site."};
    }
    const std::string rejects = fmt::format("{} rejects {} on {}", balancer,
                                            name.empty() ? "all applications" : name, backend);
    const std::string details(service::refusal_details(refusal.kind, refusal.reason));
    const auto problem = [&](const ProblemKind& kind, const std::string& cause, std::string fix) {
        return Problem{&kind, name.empty() ? backend : name, cause, std::move(fix)};
    };
    switch (refusal.kind) {
        case DomainTaken:
            return problem(problems::site_conflict, with_details(rejects, details),
                           "Use another domain, or stop the other application.");
        case PathTaken:
            return problem(problems::site_conflict, with_details(rejects, details),
                           "Use another path, or stop the other application.");
        case ListenPort:
            return problem(problems::site_conflict, with_details(rejects, "port " + details),
                           "Choose another `listen-port`.");
        case Permit:
            return problem(problems::site_not_allowed,
                           with_details(rejects + " because of the machine's permit", details),
                           "Issue a new permit with `scrimplb token new`.");
        case Admission:
            return problem(
                problems::site_not_allowed,
                with_details(rejects + " because of its admission rules", details),
                "Change the admission rules on the balancer, or change the application.");
        default:
            return problem(problems::site_rejected, with_details(rejects, refusal.reason),
                           "Change that setting of the application, or allow it on the balancer.");
    }
}

}  // namespace

std::string device_of(const service::Application& application) {
    if (!application.options) return {};
    const std::string& host = application.options->application_host;
    const auto address = parse_ip(host);
    return address && address->is_loopback() ? "" : host;
}

AppTarget target_of(const std::string& application, const UpstreamRow& upstream) {
    const std::uint16_t port = parse_endpoint(upstream.endpoint).value_or(Endpoint()).port;
    const bool is_forwarded = upstream.is_tunnelled && port >= service::first_forwarded_port;
    return {.application = application,
            .machine = upstream.member_name,
            .device = upstream.device,
            .port = is_forwarded ? std::uint16_t{0} : port,
            .is_tunnelled = upstream.is_tunnelled,
            .observer = upstream.is_outlier ? "the balancer" : ""};
}

Problem health_problem(const AppTarget& target, service::Availability state,
                       std::string_view reason) {
    const std::string_view code = reason.substr(0, reason.find(':'));
    const std::string_view details = service::words_of_reason(reason);
    if (code == service::reason::deployment) {
        return {&problems::maintenance, target.application,
                app_name(target) + " is being restarted by `scrimplb deploy`."};
    }
    if (reason == service::reason::node_stopping) {
        return {&problems::maintenance, target.application,
                app_name(target) + " is draining, because its node is stopping."};
    }
    if (is_planned_state(state)) return planned_problem(target, state, details);
    if (state == service::Availability::Initial) {
        return {&problems::app_starting, target.application,
                app_name(target) + " has not passed its first health check yet.",
                "Wait a few seconds. If this does not change, check the application's log."};
    }
    if (Problem problem = loopback_problem(target, reason)) return problem;
    if (code == service::reason::container) {
        return {&problems::container_not_ready, target.application,
                as_sentence(fmt::format("On {}, the container {}", target.machine, details)),
                "On that machine, run `scrimplb apps` and check the container's log."};
    }
    if (code == service::reason::node_missing) return node_stopped_problem(target.machine);
    if (Problem problem = connection_problem(target, code, details)) return problem;
    return response_problem(target, code, details);
}

Problem upstream_problem(const std::string& application, const UpstreamRow& upstream) {
    const bool is_machine_off = upstream.is_machine_silent && !is_planned_state(upstream.state) &&
                                !upstream.reason.starts_with(service::reason::node_missing);
    if (is_machine_off) return machine_offline_problem(upstream.member_name);
    return health_problem(target_of(application, upstream), upstream.state, upstream.reason);
}

Problem failing_requests_problem(const std::string& application, const std::string& machine,
                                 bool do_all_fail) {
    return {&problems::app_errors, application,
            fmt::format("{} to {}{} fail with a 5xx status.",
                        do_all_fail ? "Requests" : "Many requests", application,
                        machine.empty() ? "" : " on " + machine),
            check_the_log};
}

Problem held_back_problem(const std::string& application, const UpstreamRow& upstream) {
    return {
        &problems::app_held_back, application,
        fmt::format("{} on {} is healthy but receives no requests{}.", application,
                    upstream.member_name, upstream.note.empty() ? "" : " (" + upstream.note + ")"),
        fmt::format("Run `scrimplb explain {}` for details.", upstream.member_name)};
}

Problem drained_problem(const std::string& application, const std::string& machine) {
    return {&problems::site_drained, application,
            fmt::format("All backends of {} are drained, so visitors receive 503.", application),
            fmt::format("Run `scrimplb undrain {}` on {}.", application, machine)};
}

Problem hindered_check_problem(const std::string& application, const std::string& error) {
    return {&problems::health_check_not_run, application,
            with_details("The health check of " + application + " cannot run", error),
            "Check that this machine has free memory and can start processes."};
}

Problem refusal_problem(const service::Refusal& refusal) {
    return rejection_problem(refusal, "The balancer", refusal.member_name);
}

Problem own_refusal_problem(const service::Refusal& refusal) {
    return rejection_problem(refusal, refusal.member_name, this_machine);
}

Problem vacant_problem(const VacantRow& site, bool is_offline) {
    const std::string& name = site.route.application;
    const std::string& machine = site.last_backend;
    if (site.maintenance) {
        return {&problems::maintenance, name,
                with_details(name + " is in maintenance and has no backend", *site.maintenance)};
    }
    const std::string release = fmt::format("If {} is gone for good, run `scrimplb release {}`.",
                                            name, release_subject(site.route));
    if (is_offline) {
        Problem problem = machine_offline_problem(machine);
        problem.fix = join_sentences(check_machine_fix(machine), release);
        return problem;
    }
    if (site.has_backend_left) {
        return {&problems::machine_left, machine,
                machine + " was shut down, or Scrimp LB was stopped on it.",
                fmt::format("Switch {} on, or run `systemctl start scrimplb` or `docker compose up "
                            "-d` there. {}",
                            machine, release)};
    }
    return {&problems::site_without_backend, name,
            machine.empty() ? name + " has no backend."
                            : fmt::format("{} no longer serves {}.", machine, name),
            "Serve the site again with `scrimplb serve`. " + release};
}

Problem open_login_problem(const service::OpenLogin& open) {
    const service::Application& site = open.site;
    const service::ForwardAuth& login = *site.options->forward_auth;
    const std::string cause = fmt::format(
        "The authentication service allows everyone: {}{} accepts an anonymous request for {}{}.{}",
        login.application, login.path, typed_domain(site.domains.front().text()),
        service::paths_of(site).front(),
        open.is_closed ? " The site is closed until the service rejects that request." : "");
    if (login.application == site.name.folded()) {
        return {&problems::auth_allows_everyone, site.name.text(), cause,
                "This site's `forward-auth` names its own application. Set it to the name and "
                "verification path of your authentication service, or remove it if this site is a "
                "public sign-in page."};
    }
    return {&problems::auth_allows_everyone, site.name.text(), cause,
            fmt::format("Set `forward-auth` to the path at which the service verifies requests "
                        "(for Authelia, {}/api/authz/forward-auth), or make the service require "
                        "authentication for this site. If this page is public on purpose, set "
                        "`auth-check` to a path that is not, such as /admin, or to `off`.",
                        login.application)};
}

}  // namespace scrimp::admin

#include "app/setup/target_check.h"

#include <pwd.h>
#include <sys/stat.h>

#include <algorithm>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include <fmt/format.h>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/local/stream_protocol.hpp>

#include "admin/judgement/words.h"
#include "admin/views/answers.h"
#include "app/setup/address.h"
#include "app/setup/exposure.h"
#include "app/setup/listener.h"
#include "app/setup/request.h"
#include "app/setup/site_switch.h"
#include "runtime/host/own_container.h"
#include "runtime/host/scoped_user.h"
#include "runtime/loop/socket_address.h"
#include "service/application/local.h"
#include "service/health/visitor_request.h"
#include "text/url.h"

namespace scrimp::app {
namespace {

/// Prefers IPv4, as the node does.
Result<Endpoint> resolve_target_host(const std::string& host) {
    if (const Result<Endpoint> address = parse_ip(host)) return address;
    boost::asio::io_context loop;
    boost::system::error_code error;
    std::vector<Endpoint> found;
    for (const auto& each : boost::asio::ip::tcp::resolver(loop).resolve(
             host, "", boost::asio::ip::resolver_base::flags(), error)) {
        const Endpoint address = runtime::endpoint_of(each.endpoint().address(), 0);
        if (!address.is_unspecified()) found.push_back(address);
    }
    if (found.empty()) return fail("the name " + host + " does not resolve to an address");
    const auto ipv4 = std::ranges::find_if(found, &Endpoint::is_ipv4);
    return ipv4 != found.end() ? *ipv4 : found.front();
}

/// The address at which the node checks an application without a host. If a router forwards the
/// advertised address, the application's own listener shows where.
Endpoint own_check_address(std::uint16_t port, const LocalNode& node) {
    const auto advertised =
        node.client.view<admin::StatusAnswer>("/v1/status").and_then([](const auto& status) {
            return parse_endpoint(status.address);
        });
    if (advertised && is_own_address({.ip = advertised->ip})) return *advertised;
    const std::vector<Endpoint> listeners = listening_at(port, false);
    if (listeners.empty()) return *parse_ip("127.0.0.1");
    return listeners.front().is_unspecified() ? listeners.front().on_loopback() : listeners.front();
}

/// The owner of the admin socket.
Result<runtime::User> node_user(const LocalNode& node) {
    struct stat socket{};
    if (stat(node.client.socket().c_str(), &socket) != 0)
        return fail("cannot examine " + node.client.socket());
    const passwd* const entry = getpwuid(socket.st_uid);
    const auto named = entry != nullptr ? runtime::user_named(entry->pw_name) : std::nullopt;
    return named.value_or(runtime::User{socket.st_uid, socket.st_gid});
}

Result<service::CheckOutcome> run_target_check(service::Check check,
                                               const service::Application& application,
                                               const LocalNode& node) {
    if (check.kind == service::CheckKind::Exec) {
        // The command must not get root's rights, which it does not have in the node.
        return node_user(node).map([&check](const runtime::User& user) {
            const runtime::ScopedUser as_node(user);
            return run_check_once(check, {});
        });
    }
    if (const std::string& path = application.options->application_socket;
        !path.empty() && check.port == application.application_port) {
        // The helper that speaks TLS connects only to ports.
        if (check.tls) check = service::lasting_connection(check);
        return run_socket_check(check, path);
    }
    const std::string& host = application.options->application_host;
    Result<Endpoint> to = check.address  ? *check.address
                          : host.empty() ? own_check_address(check.port, node)
                                         : resolve_target_host(host);
    if (!to) return tl::unexpected(to.error());
    to->port = check.port;
    check.is_remote = check.address || !host.empty();
    check.accepts_loopback = node.config.load_balancer || node.config.tunnel;
    check.refuses_ipv6_loopback = !node.config.load_balancer;
    return run_check_once(check, *to);
}

/// The node learns this from the balancers' visits.
bool has_responded(const service::Application& application, const LocalNode& node) {
    const auto site = node.client.view<admin::SiteView>(
        "/v1/site?domain=" + percent_encoded(application.domains.front().text()));
    return site && std::ranges::count(site->responding, service::instance_name(application)) > 0;
}

/// Asks the target itself if the node does not know, because sockets are not visited.
bool responds_to_get(const service::Application& application, const LocalNode& node) {
    if (has_responded(application, node)) return true;
    std::optional<plan::TargetCheck> request = plan::target_request(application);
    if (!request) return false;
    request->check.statuses = {{200, 999}};
    const auto outcome = run_target_check(request->check, application, node);
    return outcome && outcome->well;
}

/// If the target may ignore the step's request, it passes with an outcome that lacks_response().
Result<service::CheckOutcome> run_target_step(const plan::TargetCheck& step,
                                              const service::Application& application,
                                              const LocalNode& node,
                                              const std::function<bool()>& expects_response) {
    auto outcome = run_target_check(step.check, application, node);
    if (outcome && step.may_be_ignored && service::lacks_response(*outcome) &&
        !expects_response()) {
        const auto connection =
            run_target_check(service::lasting_connection(step.check), application, node);
        outcome->well = connection && connection->well;
    }
    return outcome;
}

std::string failure_text(const plan::TargetCheck& step, const std::string& reason,
                         const service::Application& application) {
    const std::string target = plan::target_name(application);
    if (reason == service::reason::refused && step.check.port == application.application_port) {
        return has_port_here(application) ? "nothing listens on " + target + " of this machine"
                                          : "nothing listens on " + target;
    }
    const std::string_view detail = service::words_of_reason(reason);
    std::string cause = detail.empty() ? admin::reason_words(reason) : std::string(detail);
    if (reason.starts_with(service::reason::code_mismatch) && cause.size() == 3)
        cause = "it responds with status " + cause;
    return fmt::format("{} fails {}: {}", target, step.name, cause);
}

/// Checks the targets to which no TCP connection can be made.
Result<void> check_listening(const service::Application& application) {
    const std::string& path = application.options->application_socket;
    if (!path.empty()) {
        boost::asio::io_context loop;
        boost::system::error_code error;
        boost::asio::local::stream_protocol::socket(loop).connect(path, error);
        if (error) return fail("cannot connect to " + path + ": " + error.message());
    } else if (application.protocol == service::Protocol::Udp && has_port_here(application) &&
               listening_at(application.application_port, true).empty()) {
        return fail("nothing listens on " + plan::target_name(application) + " of this machine");
    }
    return {};
}

/// A firewall may allow the old target only. The tunnel opens a port when it is announced.
Result<void> check_from_balancers(const plan::TargetSwitch& change, const LocalNode& node) {
    const service::Application& application = change.after.application;
    if (node.config.tunnel || !service::uses_port(*application.options) ||
        application.protocol == service::Protocol::Udp)
        return {};
    const std::string& host = application.options->application_host;
    const std::uint16_t port = application.application_port;
    plan::ConnectionsRequest request{.application = change.before.application.name.text()};
    if (host.empty()) {
        if (std::ranges::all_of(listening_at(port, false), &Endpoint::is_loopback)) return {};
        request.probe = port;
    } else {
        const Result<Endpoint> device = resolve_target_host(host);
        if (!device || device->is_loopback()) return {};
        request.device = Endpoint{.ip = device->ip, .port = port}.text();
    }
    const auto reports = ask_for_connections(node.client, request);
    for (const auto& report : reports.value_or(plan::ConnectionsReports()).balancers) {
        if (report.probe_failure.empty()) continue;
        return fail(fmt::format("{} cannot connect to {}{}: {}", report.balancer,
                                plan::target_name(application),
                                host.empty() ? " of this machine" : "", report.probe_failure));
    }
    return {};
}

/// Removes each step that passes, so that a retry does not repeat a request that was refused.
Result<void> run_target_checks(std::vector<plan::TargetCheck>& steps,
                               const service::Application& application, const LocalNode& node,
                               const std::function<bool()>& expects_response) {
    if (Result<void> listens = check_listening(application); !listens) return listens;
    for (; !steps.empty(); steps.erase(steps.begin())) {
        const auto outcome = run_target_step(steps.front(), application, node, expects_response);
        if (!outcome) return tl::unexpected(outcome.error());
        if (!outcome->well) return fail(failure_text(steps.front(), outcome->reason, application));
    }
    return {};
}

/// A health check's command could change something, so a dry run must not run it.
void omit_commands(std::vector<plan::TargetCheck>& steps, const CommandOptions& command) {
    const auto runs_command = [](const plan::TargetCheck& step) {
        return step.check.kind == service::CheckKind::Exec;
    };
    if (std::erase_if(steps, runs_command) > 0)
        command.report("unchecked", "--dry-run does not run the health check's command");
}

}  // namespace

Result<void> check_new_target(const plan::TargetSwitch& change, const LocalNode& node,
                              const CommandOptions& command) {
    const service::Application& application = change.after.application;
    const std::string target = plan::target_name(application);
    if (target.empty()) return {};
    std::vector<plan::TargetCheck> steps = plan::checks_for_switch(change);
    CommandOptions retrying = command;
    if (command.dry_run) {
        retrying.timeout = {};
        omit_commands(steps, command);
    }
    const std::string first_step = steps.empty() ? "" : steps.front().name;
    std::optional<bool> replaces_responding;
    const auto expects_response = [&] {
        if (!replaces_responding)
            replaces_responding = responds_to_get(change.before.application, node);
        return *replaces_responding;
    };
    bool is_blocked = false;
    const Result<void> passed = retrying.retry([&] {
        const Result<void> here = run_target_checks(steps, application, node, expects_response);
        Result<void> result = here.and_then([&] { return check_from_balancers(change, node); });
        is_blocked = here && !result;
        return result;
    });
    if (passed) {
        if (!first_step.empty()) command.report("check", target + " passes " + first_step);
        return {};
    }
    const Error error{fmt::format(
        "{}. Nothing was changed. {}, or add --force to switch without this check",
        passed.error().message,
        is_blocked ? "Allow that port in the firewall"
                   : "Start or fix the new version, add --timeout if it needs longer to start")};
    if (!is_blocked || !has_port_here(application)) return tl::unexpected(error);
    return tl::unexpected(with_firewall_advice(error, {application.application_port}, node.client));
}

Result<void> check_planned_target(const plan::TargetSwitch& change, const LocalNode& node,
                                  const CommandOptions& command) {
    const service::Application& application = change.after.application;
    std::vector<plan::TargetCheck> steps = plan::checks_for_prediction(change.after);
    omit_commands(steps, command);
    if (steps.empty() && application.options->application_socket.empty()) return {};
    const auto expects_response = [&] { return has_responded(application, node); };
    if (const auto works = run_target_checks(steps, application, node, expects_response); !works)
        return fail(works.error().message + ". Start or fix the application");
    if (const auto reachable = check_from_balancers(change, node); !reachable)
        return fail(reachable.error().message + ". Allow that port in the firewall");
    return {};
}

Result<plan::TargetState> test_target(const service::Application& application,
                                      const LocalNode& node) {
    using enum plan::TargetState;
    const std::optional<plan::TargetCheck> request = plan::target_request(application);
    if (!request) return Untested;
    const auto outcome = run_target_step(*request, application, node,
                                         [&] { return has_responded(application, node); });
    if (!outcome) return Untested;
    const bool lacks_response = service::lacks_response(*outcome);
    if (outcome->well) return lacks_response || outcome->status() == 501 ? IgnoresGet : Responds;
    if (!lacks_response && !outcome->reason.starts_with(service::reason::code_mismatch))
        return Untested;
    return fail(failure_text(*request, outcome->reason, application) +
                ". Check the application's log");
}

Result<void> check_not_container_name(const std::string& host, std::uint16_t port,
                                      const std::string& domain) {
    const runtime::OwnContainer& container = runtime::own_container();
    if (!container.exists || container.has_own_network || host.empty() ||
        host.find('.') != std::string::npos || resolve_target_host(host))
        return {};
    return fail(fmt::format(
        "the name {} does not resolve to an address. If it is a container, add this line to its "
        "service, and run `docker compose up -d` in its folder:\n"
        "  labels: [scrimplb.domains={}, scrimplb.port={}]\n"
        "If it is a device that is switched off, add --force",
        host, domain, port));
}

}  // namespace scrimp::app

#include "plan/sites/target_switch.h"

#include <algorithm>
#include <functional>

#include <fmt/format.h>

#include "plan/input/target.h"
#include "plan/sites/test_request.h"
#include "service/application/access_control.h"
#include "service/application/local.h"
#include "service/health/visitor_request.h"
#include "service/input/site.h"
#include "service/table/places.h"
#include "service/table/site_key.h"

namespace scrimp::plan {
namespace {

using service::CheckKind;

bool has_tcp_port(const service::Application& application) {
    return service::uses_port(*application.options) &&
           application.protocol != service::Protocol::Udp;
}

std::string check_name(const service::Check& check) {
    if (check.kind == CheckKind::Http) return "the health check (GET " + check.path + ")";
    return fmt::format("the health check ({})", service::name_of(check.kind, check.tls));
}

bool is_on_this_machine(const service::Application& application, const NetworkFacts& network) {
    const std::string& host = application.options->application_host;
    const Result<Endpoint> address = parse_ip(host);
    return host.empty() || host == "localhost" ||
           (address &&
            (address->is_loopback() || std::ranges::count(network.own_addresses, *address) > 0));
}

std::vector<TargetCheck> target_checks(const CheckedApplication& target,
                                       const std::optional<TargetCheck>& request) {
    const auto& [application, own] = target;
    std::vector<TargetCheck> checks;
    const bool own_connects = own && own->kind != CheckKind::Exec && !own->address &&
                              own->port == application.application_port;
    const bool own_only_connects = own_connects && own->kind == CheckKind::Tcp;
    // A server logs a connection without a request, so this is only made if nothing else connects.
    if (has_tcp_port(application) && !request && (!own_connects || own_only_connects))
        checks.push_back({{.port = application.application_port}, "a connection test"});
    if (own && !own_only_connects) checks.push_back({*own, check_name(*own)});
    if (request) checks.push_back(*request);
    return checks;
}

}  // namespace

std::optional<TargetCheck> target_request(const service::Application& application) {
    auto request = service::visitor_request(application, "scrimplb-serve");
    if (!request) return std::nullopt;
    request->statuses.push_back({501, 501});  // The application runs, and does not implement GET.
    request->keeps_head = true;
    return TargetCheck{*request, "a test request (GET /)", true};
}

bool receives_every_request(const service::Application& application) {
    const service::Options& options = *application.options;
    return !has_guard(options) && !options.www && options.redirects.empty() &&
           !is_standby(application);
}

bool has_other_target(const service::Application& a, const service::Application& b) {
    return a.application_port != b.application_port ||
           a.options->application_host != b.options->application_host ||
           service::local_path(*a.options) != service::local_path(*b.options);
}

std::vector<std::pair<const service::Application*, const service::Application*>> switched_instances(
    std::span<const service::Application> before, std::span<const service::Application> after) {
    if (before.empty() || after.empty()) return {};
    // The planners keep the order of the applications in a file with several sites.
    const bool has_one_site =
        std::ranges::adjacent_find(before, std::not_fn(service::same_pool)) == before.end();
    const auto missing_in = [has_one_site](auto all, auto others) {
        std::vector<const service::Application*> missing;
        for (std::size_t i = 0; i < all.size(); ++i) {
            const auto compared =
                has_one_site || i >= others.size() ? others : others.subspan(i, 1);
            if (std::ranges::all_of(compared, std::bind_front(has_other_target, std::cref(all[i]))))
                missing.push_back(&all[i]);
        }
        return missing;
    };
    const auto lost = missing_in(before, after);
    const auto gained = missing_in(after, before);
    std::vector<std::pair<const service::Application*, const service::Application*>> pairs(
        std::max(lost.size(), gained.size()));
    for (std::size_t i = 0; i < pairs.size(); ++i) {
        pairs[i] = {lost.empty() ? &before.front() : lost[i % lost.size()],
                    gained.empty() ? &after.front() : gained[i % gained.size()]};
    }
    return pairs;
}

std::string target_name(const service::Application& application) {
    const service::Options& options = *application.options;
    if (!service::uses_port(options)) return options.application_socket;
    if (options.application_host.empty() || service::is_local(application))
        return fmt::format("port {}", application.application_port);
    return target_text(PortTarget{{}, options.application_host, application.application_port});
}

std::vector<TargetCheck> checks_for_switch(const TargetSwitch& change) {
    const auto request = target_request(change.after.application);
    std::vector<TargetCheck> checks = target_checks(change.after, request);
    if (!request) return checks;
    for (const service::Application& site : change.dependents) {
        service::Check check = anonymous_check(site, {});
        check.is_remote = false;
        check.port = request->check.port;
        check.tls = request->check.tls;
        if (check.tls) check.host = request->check.host;
        check.statuses = {{300, 403}};
        checks.push_back(
            {check, fmt::format("the test that it rejects anonymous visitors of {} (GET {})",
                                service::SiteKey::first_of(site).text(), check.path)});
    }
    return checks;
}

std::vector<TargetCheck> checks_for_prediction(const CheckedApplication& planned) {
    return target_checks(planned, receives_every_request(planned.application)
                                      ? target_request(planned.application)
                                      : std::nullopt);
}

std::string stale_check_warning(const TargetSwitch& change) {
    const auto& [application, check] = change.after;
    if (!check || check != change.before.check) return "";
    const bool is_exec = check->kind == CheckKind::Exec;
    const bool follows_host =
        !is_exec && !check->address &&
        application.application_port == change.before.application.application_port;
    if (follows_host) return "";
    return fmt::format(
        "the health check still {}. If that tests the old version, change it with `scrimplb set {} "
        "health-check` before you stop that version",
        is_exec ? "runs " + check->command.front() : fmt::format("uses port {}", check->port),
        service::site_text(application, application.domains.front().text(),
                           service::paths_of(application).front()));
}

bool may_share_target(const service::Application& a, const service::Application& b,
                      const NetworkFacts& network) {
    if (!service::uses_port(*a.options) || !service::uses_port(*b.options)) {
        const std::string& socket = a.options->application_socket;
        return !socket.empty() && socket == b.options->application_socket;
    }
    if (a.application_port != b.application_port || has_tcp_port(a) != has_tcp_port(b))
        return false;
    return a.options->application_host == b.options->application_host ||
           (is_on_this_machine(a, network) && is_on_this_machine(b, network));
}

std::set<std::string> remaining_users(std::span<const TargetSwitch> switches,
                                      std::span<const LocalApplication> local,
                                      const NetworkFacts& network) {
    std::set<std::string> names;
    for (const LocalApplication& each : local) {
        const auto moved = std::ranges::find(switches, each.application, [](const auto& change) {
            return change.before.application;
        });
        const service::Application& now =
            moved != switches.end() ? moved->after.application : each.application;
        const auto uses_old_target = [&](const TargetSwitch& change) {
            return may_share_target(change.before.application, now, network);
        };
        if (std::ranges::any_of(switches, uses_old_target)) names.insert(now.name.text());
    }
    return names;
}

}  // namespace scrimp::plan

#include "app/setup/exposure.h"

#include <algorithm>

#include <fmt/format.h>

#include "app/setup/address.h"
#include "app/setup/invitation.h"
#include "app/setup/listener.h"
#include "problems/problem.h"
#include "proxy/generator/generator.h"
#include "runtime/host/command.h"
#include "service/application/access_control.h"
#include "service/application/local.h"
#include "text/text_format.h"

namespace scrimp::app {

Error with_firewall_advice(Error error, FirewallPort port, const NodeClient& node) {
    bool has_tunnel = false;
    for (const KnownBalancer& each :
         living_balancers(node).value_or(std::vector<KnownBalancer>())) {
        has_tunnel = has_tunnel || each.is_tunnelled;
        if (!each.is_self && !each.is_tunnelled) port.from.push_back(each.address);
    }
    std::string doubt = port.from.empty() ? "" : firewall_doubt({port}, runtime::ask_program);
    if (doubt.empty() && has_tunnel)
        doubt = interface_doubt(service::tunnel_interface, runtime::ask_program);
    if (!doubt.empty()) error.message = as_sentence(error.message) + " On this machine, " + doubt;
    return error;
}

void report_port_to_open(const service::Application& application, const NodeClient& node,
                         const CommandOptions& command) {
    const std::uint16_t port = application.listen_port;
    const bool is_udp = application.protocol == service::Protocol::Udp;
    const proxy::RenderOptions web;
    if (!is_udp && (port == web.http_port || port == web.https_port)) return;
    std::vector<std::string> names;
    std::string commands;
    for (const KnownBalancer& each :
         living_balancers(node).value_or(std::vector<KnownBalancer>())) {
        names.push_back(each.name);
        if (each.is_self)
            commands = firewall_doubt({{port, is_udp, !is_udp}}, runtime::ask_program);
    }
    command.report(
        "firewall",
        fmt::format("allow {} port {} on {}, and in your provider's firewall if it has one{}",
                    is_udp ? "UDP" : "TCP", port, shortened_list(names),
                    commands.empty() ? "" : ". On this machine, " + commands));
}

void warn_of_public_port(const service::Application& application) {
    const service::Options& options = *application.options;
    const auto guards = [](const service::Options& each) { return service::has_guard(each); };
    if (!guards(options) && std::ranges::none_of(*application.path_options, guards)) return;
    if (!has_port_here(application) || service::is_local(application)) return;
    const std::uint16_t port = application.application_port;
    const std::vector<Endpoint> listened =
        listening_at(port, application.protocol == service::Protocol::Udp);
    for (const auto& own :
         providers::enumerate_network().value_or(std::vector<providers::InterfaceAddress>())) {
        const Endpoint address{own.address.ip, port};
        const auto covers = [&address](const Endpoint& each) {
            return each == address ||
                   (each.is_unspecified() && (!each.is_ipv4() || address.is_ipv4()));
        };
        if (is_allowed(address, private_networks()) || std::ranges::none_of(listened, covers))
            continue;
        if (!seems_open_to_all(port, runtime::ask_program)) return;
        return CommandOptions::warn(
            "the application also answers at the public address " + address.text() +
            ", without its guards: make it listen on a private address only, or "
            "let a firewall admit only the balancers to that port");
    }
}

}  // namespace scrimp::app

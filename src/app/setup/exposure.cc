#include "app/setup/exposure.h"

#include <fmt/format.h>

#include "app/setup/invitation.h"
#include "problems/problem.h"
#include "proxy/generator/generator.h"
#include "runtime/host/command.h"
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

}  // namespace scrimp::app

#include "app/api/public_ports.h"

#include <algorithm>
#include <map>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "admin/reach/open_ports.h"
#include "problems/node_kinds.h"
#include "service/application/access_control.h"
#include "service/application/local.h"
#include "service/table/site_key.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

/// Returns the public addresses at which a socket that is bound to `bound` accepts connections. A
/// socket on `::` usually accepts IPv4 too.
std::set<Endpoint> public_addresses_of(const Endpoint& bound, const MachineReach& machine) {
    std::set<Endpoint> reachable;
    if (!bound.is_unspecified()) {
        if (is_public_ip(bound) && !bound.is_multicast_or_broadcast()) reachable.insert(bound);
        return reachable;
    }
    for (const Endpoint& own : machine.addresses) {
        if ((!bound.is_ipv4() || own.is_ipv4()) && is_public_ip(own))
            reachable.insert({own.ip, bound.port});
    }
    return reachable;
}

std::set<Endpoint> published_addresses(const PublishedApplication& published,
                                       const MachineReach& machine) {
    const bool is_on_all = published.address.empty();
    const auto bound = parse_ip(is_on_all ? "::" : published.address, published.port);
    if (!bound) return {};
    std::set<Endpoint> reachable = public_addresses_of(*bound, machine);
    if (reachable.empty() && bound->is_unspecified() && machine.is_balancer)
        reachable.insert(is_on_all ? *parse_ip("0.0.0.0", published.port) : *bound);
    return reachable;
}

bool runs_on_machine(const service::Application& application, const MachineReach& machine) {
    const std::string& host = application.options->application_host;
    if (!service::uses_port(*application.options)) return false;
    const auto address = parse_ip(host);
    if (!address) return host.empty() || host == "localhost" || host == machine.name;
    return address->is_loopback() ||
           std::ranges::count(machine.addresses, address->ip, &Endpoint::ip) > 0;
}

std::set<Endpoint> listened_public_addresses(const service::Application& application,
                                             const MachineReach& machine) {
    std::set<Endpoint> reachable;
    // The public socket on a site's own port belongs to the proxy.
    if (machine.is_balancer && application.application_port == application.listen_port) return {};
    if (!runs_on_machine(application, machine)) return {};
    for (const admin::Listener& each : machine.listeners) {
        if (each.address.port == application.application_port &&
            each.udp == (application.protocol == service::Protocol::Udp))
            reachable.merge(public_addresses_of(each.address, machine));
    }
    return reachable;
}

/// Returns a sentence that says how to take the port off the public address, or an empty string if
/// the balancers need it there.
std::string rebinding_fix(const ExposedPort& exposed, const MachineReach& machine) {
    const bool is_container = !exposed.container.empty();
    if (is_container && (machine.is_balancer || machine.is_behind_tunnel)) {
        return "Remove the published port and recreate the container. With a rootless engine, "
               "publish the port on 127.0.0.1 instead.";
    }
    if (machine.is_balancer || machine.is_behind_tunnel || !machine.advertised) {
        return is_container ? "Publish the port only on this machine's private address, and "
                              "recreate the container."
                            : "Make the application listen only on a loopback or private address, "
                              "and serve it from that address.";
    }
    if (is_public_ip(*machine.advertised)) return "";
    const std::string host = machine.advertised->host_text();
    if (!is_container) return fmt::format("Make the application listen only on {}.", host);
    return fmt::format(
        "Publish the port only on this machine's private address, as in "
        "`-p {}:{}:CONTAINER_PORT`, and recreate the container.",
        host, exposed.port.number);
}

std::string bypass_fix(const ExposedPort& exposed, const MachineReach& machine) {
    const std::uint16_t port = exposed.port.number;
    std::string fix = rebinding_fix(exposed, machine);
    if (machine.can_close_ports && port != admin::ssh_port) {
        fix = join_sentences(fix, fmt::format("{} `sudo scrimplb close-port {}` on {}.",
                                              fix.empty() ? "Run" : "Or run", port, machine.name));
    } else if (fix.empty()) {
        fix = fmt::format("Allow port {} only for the balancers in a firewall.", port);
    }
    // `set` replaces the list, so the command repeats the present entries.
    std::set<std::uint16_t> dismissed(machine.firewalled_ports.begin(),
                                      machine.firewalled_ports.end());
    dismissed.insert(port);
    return fmt::format(
        "{} If a firewall already blocks the port, run `sudo scrimplb set firewalled-ports {}` on "
        "{}.",
        fix, fmt::join(dismissed, " "), machine.name);
}

}  // namespace

bool is_public_ip(const Endpoint& address) {
    static const std::vector<Network> networks = private_networks();
    return !is_allowed(address, networks);
}

std::vector<std::string> application_keys(const service::Application& application) {
    std::vector<std::string> keys;
    keys.reserve(application.domains.size());
    for (const service::Domain& domain : application.domains)
        keys.push_back(fmt::format("{} {}", application.name.text(), domain.text()));
    return keys;
}

std::vector<ExposedPort> exposed_ports(std::span<const service::Application> applications,
                                       std::span<const ContainerStatus> containers,
                                       const MachineReach& machine) {
    std::map<admin::TransportPort, ExposedPort> by_port;
    const auto add = [&by_port](const service::Application& application,
                                std::set<Endpoint> addresses, const std::string& container) {
        if (addresses.empty()) return;
        const admin::TransportPort port{addresses.begin()->port,
                                        application.protocol == service::Protocol::Udp};
        ExposedPort& exposed = by_port.try_emplace(port, ExposedPort{port}).first->second;
        exposed.addresses.merge(addresses);
        if (!container.empty()) exposed.container = container;
        for (const service::Domain& domain : application.domains)
            exposed.domains.emplace(domain.text());
        for (std::string& key : application_keys(application)) exposed.keys.insert(std::move(key));
        if (service::has_guard(*application.options))
            exposed.guarded_sites.insert(service::SiteKey::first_of(application).text());
    };
    for (const service::Application& application : applications) {
        add(application, listened_public_addresses(application, machine), "");
        for (const ContainerStatus& container : containers) {
            for (const PublishedApplication& published : container.published) {
                if (published.application == application.name.text())
                    add(application, published_addresses(published, machine), container.name);
            }
        }
    }
    std::vector<ExposedPort> found;
    found.reserve(by_port.size());
    for (auto& [port, exposed] : by_port) found.push_back(std::move(exposed));
    return found;
}

bool allows_bypass(const ExposedPort& exposed, const MachineReach& machine,
                   std::span<const admin::PublicPort> firewall) {
    const auto is_blocked = [&](const Endpoint& address) {
        return std::ranges::count(firewall, admin::PublicPort{address, exposed.port.is_udp, true}) >
               0;
    };
    return !exposed.guarded_sites.empty() &&
           std::ranges::count(machine.firewalled_ports, exposed.port.number) == 0 &&
           !(exposed.container.empty() && std::ranges::all_of(exposed.addresses, is_blocked));
}

Problem bypass_problem(const ExposedPort& exposed, const MachineReach& machine) {
    const auto ipv4 = std::ranges::find_if(exposed.addresses, &Endpoint::is_ipv4);
    const Endpoint& address = ipv4 == exposed.addresses.end() ? *exposed.addresses.begin() : *ipv4;
    const std::string listener =
        exposed.container.empty()
            ? "An application listens at"
            : fmt::format("The container {} publishes a port at", exposed.container);
    return {&problems::guard_bypassed, fmt::format("{} {}", machine.name, exposed.port.text()),
            fmt::format("{} {}{} on {}, where visitors can bypass the access rules of {}.",
                        listener, address.text(), exposed.port.is_udp ? " (UDP)" : "", machine.name,
                        shortened_list(exposed.guarded_sites)),
            bypass_fix(exposed, machine)};
}

}  // namespace scrimp::app

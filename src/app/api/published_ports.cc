#include "app/api/published_ports.h"

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include <fmt/format.h>

#include "problems/node_kinds.h"
#include "service/application/access_control.h"
#include "service/routing/site_key.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

bool is_public_ip(const Endpoint& address) {
    return !is_allowed(address, private_networks());
}

/// Returns the address at which the internet reaches a published port, if there is one. It is
/// unspecified for a balancer behind NAT.
std::optional<Endpoint> exposed_address(const PublishedApplication& published,
                                        const MachineReach& machine) {
    const bool is_on_all = published.address.empty();
    const auto bound = parse_ip(is_on_all ? "0.0.0.0" : published.address, published.port);
    if (!bound) return std::nullopt;
    if (!bound->is_unspecified())
        return is_public_ip(*bound) ? std::optional(*bound) : std::nullopt;
    std::set<Endpoint> reachable;  // IPv4 addresses sort first.
    for (const Endpoint& own : machine.addresses) {
        const bool is_bound = is_on_all || !bound->is_ipv4() || own.is_ipv4();
        if (is_bound && is_public_ip(own)) reachable.insert({own.ip, published.port});
    }
    if (!reachable.empty()) return *reachable.begin();
    return machine.is_balancer ? std::optional(*bound) : std::nullopt;
}

std::set<std::string> guarded_site_names(std::span<const service::Application> applications,
                                         const std::string& name) {
    std::set<std::string> sites;
    for (const service::Application& application : applications) {
        if (application.name.text() != name) continue;
        for (const service::Application& site : service::with_paths_apart({application})) {
            if (service::has_guard(*site.options))
                sites.insert(service::SiteKey::first_of(site).text());
        }
    }
    return sites;
}

std::string published_port_fix(const MachineReach& machine, std::uint16_t port) {
    if (machine.is_balancer || machine.is_behind_tunnel) {
        return "Remove the published port and recreate the container. With a rootless engine, "
               "publish the port on 127.0.0.1 instead.";
    }
    if (!machine.advertised) {
        return "Publish the port only on this machine's private address, and recreate the "
               "container.";
    }
    if (is_public_ip(*machine.advertised)) {
        return fmt::format(
            "The balancers connect to this machine's public address. Connect it through the tunnel "
            "or a private network, or allow port {} only for the balancers in your provider's "
            "firewall.",
            port);
    }
    return fmt::format(
        "Publish the port only on this machine's private address, as in "
        "`-p {}:{}:CONTAINER_PORT`, and recreate the container.",
        machine.advertised->host_text(), port);
}

}  // namespace

std::vector<Problem> published_port_problems(std::span<const ContainerStatus> containers,
                                             std::span<const service::Application> applications,
                                             const MachineReach& machine) {
    struct Bypass {
        Endpoint address;
        std::set<std::string> sites{};
    };
    std::vector<Problem> found;
    for (const ContainerStatus& container : containers) {
        std::map<std::uint16_t, Bypass> by_port;
        for (const PublishedApplication& published : container.published) {
            const auto address = exposed_address(published, machine);
            if (!address) continue;
            Bypass& bypass = by_port.try_emplace(published.port, Bypass{*address}).first->second;
            bypass.sites.merge(guarded_site_names(applications, published.application));
        }
        for (const auto& [port, bypass] : by_port) {
            if (bypass.sites.empty()) continue;
            found.push_back(
                {&problems::guard_bypassed, container.name,
                 fmt::format("The container {} publishes a port at {}, where visitors can bypass "
                             "the access rules of {}.",
                             container.name, bypass.address.text(), shortened_list(bypass.sites)),
                 published_port_fix(machine, port)});
        }
    }
    return found;
}

}  // namespace scrimp::app

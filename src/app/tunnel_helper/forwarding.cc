#include "app/tunnel_helper/forwarding.h"

#include <algorithm>
#include <fstream>
#include <optional>
#include <string>
#include <utility>

#include "app/tunnel_helper/docker_nftables.h"
#include "problems/cluster_kinds.h"
#include "providers/providers.h"
#include "runtime/host/command.h"
#include "service/tunnel/addresses.h"

namespace scrimp::app {
namespace {

/// `direction` is that of iptables. Only what our rules have forwarded matches.
bool change_docker_rule(const char* verb, const char* direction) {
    return runtime::ask_program({"iptables", "--wait", verb, "DOCKER-USER", direction,
                                 service::tunnel_interface, "-m", "conntrack", "--ctstate", "DNAT",
                                 "-j", "ACCEPT"})
        .has_value();
}

bool kernel_forwards() {
    std::ifstream setting(std::string("/proc/sys/net/ipv4/conf/") + service::tunnel_interface +
                          "/forwarding");
    return setting.get() == '1';
}

/// The first target that is a container on a bridge of Docker's nftables backend.
std::optional<Endpoint> find_docker_target(const std::vector<service::ServedPort>& ports,
                                           const std::vector<providers::InterfaceAddress>& own,
                                           const std::string& docker_listing) {
    for (const providers::InterfaceAddress& bridge : own) {
        if (!is_docker_bridge(docker_listing, bridge.interface)) continue;
        const Network network = network_of(bridge.address, bridge.prefix);
        for (const service::ServedPort& each : ports) {
            if (each.target && network.contains(*each.target) &&
                each.target->ip != bridge.address.ip)
                return each.target;
        }
    }
    return std::nullopt;
}

}  // namespace

Forwarding::~Forwarding() {
    remove_docker_rules();
}

void Forwarding::remove_docker_rules() {
    if (std::exchange(has_docker_table_rule_, false)) remove_docker_table_rule();
    if (!std::exchange(has_docker_rules_, false)) return;
    for (const char* const direction : {"-i", "-o"}) change_docker_rule("-D", direction);
}

Problem Forwarding::allow(const std::vector<service::ServedPort>& ports) {
    const auto own =
        providers::enumerate_network().value_or(std::vector<providers::InterfaceAddress>());
    const auto beyond = std::ranges::find_if(ports, [&own](const service::ServedPort& each) {
        const auto is_it = [&each](const auto& one) { return one.address.ip == each.target->ip; };
        return each.target && !each.target->is_loopback() && std::ranges::none_of(own, is_it);
    });
    if (beyond == ports.end()) {
        remove_docker_rules();
        return {};
    }
    for (const char* const direction : {"-i", "-o"}) {
        if (change_docker_rule("-C", direction) || change_docker_rule("-I", direction))
            has_docker_rules_ = true;
    }
    const std::string listing = list_docker_table();
    if (const auto container = find_docker_target(ports, own, listing)) {
        if (!add_docker_table_rule(listing)) {
            return {&problems::docker_blocks_tunnel, container->text(),
                    "Docker's nftables firewall drops requests to " + container->text() +
                        ", and no rule can be added to its chain filter-FORWARD.",
                    R"(Set `"firewall-backend": "iptables"` in /etc/docker/daemon.json, then )"
                    "restart Docker."};
        }
        has_docker_table_rule_ = true;
    }
    if (kernel_forwards()) return {};
    const std::string device = beyond->target->text();
    return {&problems::ip_forwarding_off, device,
            "IP forwarding is off on this machine, so no request reaches " + device + ".",
            "Turn it on as root with `echo net.ipv4.ip_forward=1 >>/etc/sysctl.d/forward.conf && "
            "systemctl restart systemd-sysctl`."};
}

}  // namespace scrimp::app

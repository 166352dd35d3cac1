#include "app/setup/close_port.h"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <set>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "admin/reach/closed_ports.h"
#include "admin/reach/open_ports.h"
#include "app/config/layout.h"
#include "app/setup/address.h"
#include "app/setup/invitation.h"
#include "app/setup/packages.h"
#include "app/setup/systemctl.h"
#include "base/strings.h"
#include "runtime/host/command.h"
#include "runtime/host/files.h"
#include "runtime/host/own_container.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

constexpr const char* closed_ports_file = "/etc/scrimplb/closed-ports.nft";
constexpr const char* closed_ports_unit = "scrimplb-closed-ports.service";
constexpr const char* closed_ports_unit_file = "/etc/systemd/system/scrimplb-closed-ports.service";
constexpr std::size_t closed_ports_bytes_max = std::size_t{1} << 20;

constexpr std::string_view closed_ports_unit_text = R"(# Written by `scrimplb close-port`.
[Unit]
Description=Scrimp LB: close the ports of guarded applications
DefaultDependencies=no
Wants=network-pre.target
Before=network-pre.target
# nftables.service flushes all rules when it starts or reloads.
After=local-fs.target nftables.service
PartOf=nftables.service
ReloadPropagatedFrom=nftables.service
ConditionPathExists={1}

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart={0} -f {1}
ExecReload={0} -f {1}

[Install]
WantedBy=multi-user.target nftables.service
)";

Result<void> check_firewall_access() {
    if (runtime::own_container().exists)
        return fail("a container cannot change the host's firewall. Close the port on the host");
    if (geteuid() != 0) return fail("only root can change the firewall: run this with sudo");
    return {};
}

Result<admin::ClosedPorts> stored_closed_ports() {
    return runtime::read_file(closed_ports_file, closed_ports_bytes_max).map([](const auto& text) {
        return admin::parse_closed_ports(text.value_or(""));
    });
}

/// Replaces the file only after the kernel has accepted its rules.
Result<void> load_closed_ports(const admin::ClosedPorts& ports) {
    std::error_code ignored;
    std::filesystem::create_directory(packaged::folder, ignored);
    const std::string candidate = std::string(closed_ports_file) + ".new";
    const Result<void> loaded =
        runtime::write_file(candidate, admin::closed_ports_script(ports))
            .and_then([&] { return runtime::ask_program({"nft", "-f", candidate}); })
            .and_then(
                [&](const auto&) { return runtime::swap_file(candidate, closed_ports_file); });
    std::filesystem::remove(candidate, ignored);
    return loaded;
}

Result<void> load_at_boot() {
    const std::string unit =
        fmt::format(closed_ports_unit_text, runtime::find_program("nft"), closed_ports_file);
    const Result<void> enabled =
        runtime::replace_file(closed_ports_unit_file, unit, runtime::everybody).and_then([] {
            return systemctl("enable", closed_ports_unit);
        });
    if (!enabled) {
        return fail(
            fmt::format("the port is closed only until the next reboot: {} Make this "
                        "machine run `nft -f {}` at boot",
                        as_sentence(enabled.error().message), closed_ports_file));
    }
    // The rules are loaded already. Only an active unit follows a reload of nftables.service.
    (void)systemctl("start", closed_ports_unit);
    return {};
}

/// The node checks its ports before it responds, so `status` is up to date afterwards.
Result<admin::PortFindings> checked_ports(const NodeClient& node) {
    return node.view<admin::PortFindings>("/v1/ports");
}

/// Returns the public addresses from which other balancers connect to this machine.
Result<std::set<Endpoint>> public_balancers(const NodeClient& node) {
    const auto balancers = listed_balancers(node);
    if (!balancers) return tl::unexpected(balancers.error());
    if (balancers->empty()) {
        return fail(
            "no balancer is reachable, so the rule could block the balancers. Run `scrimplb "
            "status`");
    }
    std::set<Endpoint> addresses;
    for (const KnownBalancer& each : *balancers) {
        if (!each.is_self && !is_private(each.address)) addresses.insert({.ip = each.address.ip});
    }
    return addresses;
}

void report_closed(admin::TransportPort port, const std::set<Endpoint>& balancers,
                   const CommandOptions& command) {
    std::vector<std::string> allowed{"this machine", "private networks"};
    for (const Endpoint& each : balancers) allowed.push_back(each.ip_text());
    command.report("closed", fmt::format("port {}, except for {}. To reopen it, run: sudo scrimplb "
                                         "close-port {} --undo",
                                         port.text(), fmt::join(allowed, ", "), port.number));
}

std::string typed_port_text(std::span<const admin::TransportPort> typed) {
    return typed.size() == 1 ? typed.front().text() : std::to_string(typed.front().number);
}

}  // namespace

Result<void> close_port(std::span<const admin::TransportPort> typed, const NodeClient& node,
                        const CommandOptions& command) {
    const std::uint16_t number = typed.front().number;
    if (number == admin::ssh_port)
        return fail("closing port 22 could lock you out of this machine. Use your own firewall");
    auto ports = check_firewall_access().and_then(stored_closed_ports);
    if (!ports) return tl::unexpected(ports.error());
    const auto findings = checked_ports(node);
    if (!findings) return tl::unexpected(findings.error());
    const auto balancers = public_balancers(node);
    if (!balancers) return tl::unexpected(balancers.error());
    std::vector<admin::TransportPort> closing;
    for (const admin::TransportPort port : typed) {
        if (!ports->contains(port) &&
            std::ranges::count(findings->ports, port, &admin::PortFinding::port) == 0)
            continue;
        closing.push_back(port);
        (*ports)[port] = *balancers;
    }
    if (closing.empty()) {
        return fail(fmt::format(
            "no application that this machine serves listens on port {} of a public address",
            typed_port_text(typed)));
    }
    if (runtime::find_program("nft").empty()) {
        if (auto installed = install_packages({"nftables"}, "the firewall rule", command);
            !installed)
            return installed;
    }
    if (Result<void> loaded = load_closed_ports(*ports); !loaded) return loaded;
    for (const admin::TransportPort port : closing) report_closed(port, *balancers, command);
    (void)checked_ports(node);
    return load_at_boot();
}

Result<void> reopen_port(std::span<const admin::TransportPort> typed, const NodeClient& node,
                         const CommandOptions& command) {
    auto ports = check_firewall_access().and_then(stored_closed_ports);
    if (!ports) return tl::unexpected(ports.error());
    const std::string name = "port " + typed_port_text(typed);
    std::size_t reopened = 0;
    for (const admin::TransportPort port : typed) reopened += ports->erase(port);
    if (reopened == 0) return fail(name + " was not closed with `scrimplb close-port`");
    if (Result<void> loaded = load_closed_ports(*ports); !loaded) return loaded;
    if (ports->empty()) {
        (void)systemctl("stop", closed_ports_unit);
        (void)systemctl("disable", closed_ports_unit);
        std::error_code ignored;
        std::filesystem::remove(closed_ports_unit_file, ignored);
        std::filesystem::remove(closed_ports_file, ignored);
    }
    command.report("reopened", name);
    (void)checked_ports(node);
    return {};
}

void offer_to_close_ports(const std::string& domain, const NodeClient& node,
                          const CommandOptions& command) {
    for (const admin::PortFinding& each :
         checked_ports(node).value_or(admin::PortFindings()).ports) {
        if (!each.problem || std::ranges::count(each.domains, domain) == 0) continue;
        CommandOptions::warn(each.problem.text());
        if (each.port.number == admin::ssh_port || !check_firewall_access()) continue;
        const std::string reply = lower(
            ask_person(fmt::format("Add a firewall rule that closes port {} to the Internet? The "
                                   "balancers keep their access. [y/N]",
                                   each.port.number))
                .value_or(""));
        if (reply != "y" && reply != "yes") continue;
        const std::array<admin::TransportPort, 2> both{
            {{each.port.number, false}, {each.port.number, true}}};
        if (const Result<void> closed = close_port(both, node, command); !closed)
            CommandOptions::warn(closed.error().message);
    }
}

}  // namespace scrimp::app

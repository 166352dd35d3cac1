#include "app/setup/tunnel_steps.h"

#include <unistd.h>

#include <algorithm>
#include <utility>

#include "admin/views/answers.h"
#include "app/config/layout.h"
#include "app/setup/systemctl.h"
#include "app/state/tunnel_file.h"
#include "base/strings.h"
#include "plan/setup/handshakes.h"
#include "problems/proxy_kinds.h"
#include "runtime/host/command.h"
#include "runtime/host/files.h"
#include "runtime/host/own_container.h"
#include "runtime/host/scoped_user.h"
#include "text/json_fields.h"

namespace scrimp::app {
namespace {

constexpr const char* tunnel_unit = "scrimplb-tunnel";

bool kernel_has_wireguard() {
    return runtime::may_access("/sys/module/wireguard", F_OK) ||
           runtime::ask_program({"modprobe", "--dry-run", "wireguard"});
}

Result<void> write_tunnel_files(const SetupChange& change, const CommandOptions& command) {
    const Config& config = change.config;
    if (!change.plan.tunnel.private_key.empty()) {
        auto written =
            runtime::replace_file(packaged::tunnel_key, change.plan.tunnel.private_key + "\n");
        if (!written) return written;
        command.report("wrote", packaged::tunnel_key);
    }
    if (!change.tunnel_peers) return {};
    // The folder is the daemon's, so root does not write there.
    const runtime::ScopedUser as_daemon(*runtime::user_named(packaged::user));
    return load_tunnel_file(config.state_dir).and_then([&](StoredTunnel stored) {
        stored.peers = *change.tunnel_peers;
        return write_tunnel_file(config.state_dir, std::move(stored));
    });
}

Result<admin::TunnelStatus> tunnel_of(const NodeClient& node) {
    const auto status = node.view<admin::StatusAnswer>("/v1/status");
    if (status && status->tunnel) return *status->tunnel;
    return fail("the node does not answer; see why: scrimplb doctor");
}

Result<std::string> check_handshakes(const plan::TunnelPlan& plan, const NodeClient& node) {
    const auto tunnel = tunnel_of(node);
    if (!tunnel) return tl::unexpected(tunnel.error());
    const auto view = node.view<admin::MembersAnswer>("/v1/members");
    if (!view) return tl::unexpected(view.error());
    return plan::check_tunnel_handshakes(plan, *tunnel, view->members);
}

/// A closed connection keeps its port for a minute.
Result<void> await_tunnel_port(const NodeClient& node, CommandOptions command) {
    command.timeout += std::chrono::minutes{1};
    return command.retry([&node] {
        return tunnel_of(node).and_then([](const admin::TunnelStatus& tunnel) {
            return tunnel.problem.is(problems::port_in_use) ? fail(tunnel.problem.text())
                                                            : Result<void>();
        });
    });
}

}  // namespace

std::vector<std::string> missing_tunnel_packages() {
    const bool has_dnf = !runtime::find_program("dnf").empty();
    std::vector<std::string> packages;
    for (const auto& [program, package] :
         {std::pair("wg", "wireguard-tools"), std::pair("nft", "nftables"),
          std::pair("ip", has_dnf ? "iproute" : "iproute2")}) {
        if (runtime::find_program(program).empty()) packages.emplace_back(package);
    }
    if (!kernel_has_wireguard() && runtime::find_program("wireguard-go").empty())
        packages.emplace_back("wireguard-go");
    return packages;
}

Result<void> check_tunnel_privileges() {
    if (!runtime::own_container().exists) return {};
    return runtime::ask_program({"/usr/lib/scrimplb/container/missing-privileges", "tunnel"})
        .and_then([](const std::string& missing) {
            return missing.empty() ? Result<void>() : fail(std::string(trimmed(missing)));
        });
}

Result<void> start_tunnel(const SetupChange& change, const CommandOptions& command) {
    if (!change.config.tunnel) return {};
    // A restart would interrupt the requests in the tunnel.
    const bool is_same =
        change.plan.tunnel.private_key.empty() &&
        value_at(change.file.content(), "tunnel") == value_at(change.config.fixed, "tunnel");
    return write_tunnel_files(change, command)
        .and_then([] { return systemctl("enable", tunnel_unit); })
        .and_then([&] { return systemctl(is_same ? "start" : "restart", tunnel_unit); });
}

Result<void> await_tunnel(const NodeClient& node, const CommandOptions& command) {
    admin::TunnelStatus tunnel;
    Result<void> works = command.retry([&]() -> Result<void> {
        const auto found = tunnel_of(node);
        if (!found) return tl::unexpected(found.error());
        tunnel = *found;
        std::erase_if(tunnel.peers, [](const auto& peer) { return peer.endpoint.empty(); });
        if (std::ranges::any_of(tunnel.peers, plan::has_tunnel_handshake)) return {};
        if (const Problem broken = admin::broken_tunnel_problem(tunnel)) return fail(broken.text());
        // A balancer works while all others are away.
        if (!tunnel.endpoint.empty()) return {};
        return fail(admin::silent_peer_problem(tunnel, tunnel.peers.front()).text());
    });
    if (works && tunnel.problem.is(problems::port_in_use)) works = await_tunnel_port(node, command);
    if (!works) return works;
    const auto endpoint = parse_endpoint(tunnel.endpoint);
    command.report("tunnel", endpoint
                                 ? "is up at " + endpoint->text() + "; open port " +
                                       std::to_string(endpoint->port) +
                                       ", UDP and TCP, in your provider's firewall, if it has one"
                                 : "is up; this machine is " + tunnel.address + " in it");
    return {};
}

bool await_handshakes(const plan::TunnelPlan& plan, const NodeClient& node,
                      const CommandOptions& command) {
    std::string remark;
    const Result<void> reached = command.retry([&] {
        return check_handshakes(plan, node).map([&](const std::string& text) { remark = text; });
    });
    if (!reached) remark = reached.error().message;
    if (!remark.empty()) command.report("tunnel", remark);
    return reached.has_value();
}

}  // namespace scrimp::app

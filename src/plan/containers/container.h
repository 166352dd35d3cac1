// What Docker's API, which Podman speaks too, tells of one container.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "plan/containers/labels.h"
#include "plan/containers/old_proxy.h"
#include "text/json.h"

namespace scrimp::plan {

/// The status of a record that stands for a removed container, and of one that stands for the files
/// that the operator provides.
inline constexpr std::string_view removed_status = "removed";
inline constexpr std::string_view given_status = "given";

/// Caddy snippets by name. Each has the form of the labels below a site block.
using Snippets = std::map<std::string, Labels>;

struct ContainerNetwork {
    bool is_host = false;
    std::string owner{};  ///< The container whose network it shares, or empty.
    std::map<std::string, std::string> addresses{};  ///< By the name of the network.
    std::vector<std::string> ipv6_addresses{};
    PublishedPorts published{};
    std::vector<std::string> mac_addresses{};  ///< Of the networks in `addresses`.
};

struct Container {
    std::string id{};
    std::string name{};
    std::string project{};  ///< Of Compose; empty without.
    std::string service{};  ///< Likewise.
    std::string created{};  ///< RFC 3339.
    std::string started{};
    std::string status{};  ///< "running", "exited" …
    std::string health{};  ///< "starting", "healthy" or "unhealthy"; empty without a check.
    std::int64_t exit_code = 0;
    std::string stop_signal{};  ///< "SIGQUIT" or "3"; empty: the usual one.
    /// Only those that describe sites. Variables of the environment have the prefix `env.`.
    Labels labels{};
    Snippets snippets{};  ///< From its labels, or from its Caddyfile.
    OldProxy proxy{};
    std::set<std::uint16_t> exposed{};  ///< For TCP.
    /// The published ports whose number does not change, known even while it is stopped.
    PublishedPorts fixed_ports{};
    ContainerNetwork network{};
    std::string swarm_service{};  ///< Its id, if the container is a task of Swarm.
    std::string fault{};          ///< Why its labels are not known.
    std::string typo{};           ///< The error for a guard whose label has a misspelled prefix.
    std::int64_t process_id = 0;  ///< In the engine's PID namespace; 0 unless it is running.
    /// Its labels were discarded, because the operator has approved nothing in its project.
    bool is_set_aside = false;

    [[nodiscard]] bool has_stopped() const { return status == "exited" || status == "stopped"; }
    /// Whether it takes port 80 or 443 of the machine while it runs.
    [[nodiscard]] bool has_web_ports() const;
    /// What it shares with its replicas and replacements: "PROJECT/SERVICE", or else its name.
    [[nodiscard]] std::string identity() const {
        return service.empty() ? name : project + "/" + service;
    }
};

/// `inspected`: the answer to GET /containers/ID/json, with the engine's capitals.
[[nodiscard]] Container read_container(const Json& inspected);
/// Adds the labels and ports of a task's service. `gateway`: the network by which the machine
/// reaches tasks, since it does not reach an overlay.
void add_swarm_service(Container& task, const Json& service, const Json& gateway);

/// The container whose network it has: usually itself.
[[nodiscard]] const Container& network_owner(const Container& container,
                                             std::span<const Container> all);

/// What a tunnel can forward to: IPv4, and the container itself rather than a port that is
/// published at one address. An engine forwards that only for packets that were sent there.
[[nodiscard]] ContainerNetwork forwardable_network(ContainerNetwork network);

/// Where the proxy finds a port of a container.
struct ContainerAddress {
    std::vector<std::string> hosts;  ///< The likeliest first. An empty one is the machine's own.
    std::uint16_t port = 0;
};

/// `inner` is "80/tcp". `is_local`: the proxy, or the end of its tunnel, is on this machine.
/// `preferred` names a network, or is empty. The error follows the container's name in a sentence.
[[nodiscard]] Result<ContainerAddress> address_of(const ContainerNetwork& network,
                                                  const std::string& inner, bool is_local,
                                                  const std::string& preferred);

}  // namespace scrimp::plan

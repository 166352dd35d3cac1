// What Docker's API, which Podman speaks too, tells of one container.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "text/json.h"

namespace scrimp::service {

/// Keys are in lower case.
using Labels = std::map<std::string, std::string, std::less<>>;

/// Those whose keys begin with `prefix`, without it.
[[nodiscard]] Labels labels_below(const Labels& labels, std::string_view prefix);
/// The same by their next part.
[[nodiscard]] std::map<std::string, Labels> named_below(const Labels& labels,
                                                        const std::string& prefix);
/// Empty if there is no such label.
[[nodiscard]] std::string label_at(const Labels& labels, std::string_view key);

/// A port of the machine that leads into a container.
struct PublishedPort {
    std::string address;  ///< Empty: all of the machine's.
    std::uint16_t port = 0;
};

/// See ContainerNetwork::published.
[[nodiscard]] std::map<std::string, PublishedPort> read_published(const Json& ports);

struct ContainerNetwork {
    bool is_host = false;
    std::string owner{};  ///< The container whose network it shares, or empty.
    std::map<std::string, std::string> addresses{};  ///< By the name of the network.
    std::vector<std::string> ipv6_addresses{};
    /// By the container's port: "80/tcp". Of several, the one that most machines reach.
    std::map<std::string, PublishedPort> published{};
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
    /// Only those that describe sites. Variables of the environment have the prefix `env.`. See
    /// also old_proxy.h.
    Labels labels{};
    std::set<std::uint16_t> exposed{};  ///< For TCP.
    ContainerNetwork network{};
    std::string swarm_service{};  ///< Its id, if the container is a task of Swarm.
    std::string fault{};          ///< Why its labels are not known.

    [[nodiscard]] bool has_stopped() const { return status == "exited" || status == "stopped"; }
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

}  // namespace scrimp::service

// Makes the entries of the container file from the engine's containers and the entries before.
//
// A container that does not run keeps its sites and their guards, at a port where nothing listens:
// its own may be another container's by now. So does one that is removed, for three days. They end
// earlier when a later container replaces it. Nothing here asks the engine or the clock.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "app/config/container_file.h"
#include "app/containers/move_record.h"
#include "plan/containers/container.h"
#include "plan/containers/unknowns.h"

namespace scrimp::app {

struct ContainerHost {
    bool is_balancer = false;
    std::string directory{};           ///< Has the files that labels name.
    std::int64_t now = 0;              ///< In Unix seconds.
    std::set<std::string> stopping{};  ///< The ids of containers whose stop was asked for.
    /// Of several addresses of a container, one that answers at the port.
    std::function<std::string(const std::vector<std::string>&, std::uint16_t)> choose =
        [](const auto& addresses, auto) { return addresses.front(); };
    bool has_tunnel = false;
    MoveRecord move{};
    bool moved_unchecked = false;  ///< As in ContainerFile. No container needs a confirmation then.

    [[nodiscard]] const char* role() const { return is_balancer ? "balancer" : "backend"; }
    /// See plan::address_of().
    [[nodiscard]] Result<plan::ContainerAddress> address_of(const plan::ContainerNetwork& network,
                                                            const std::string& inner,
                                                            const std::string& preferred) const {
        const bool is_forwarded = has_tunnel && !is_balancer;
        return plan::address_of(is_forwarded ? plan::forwardable_network(network) : network, inner,
                                is_balancer || has_tunnel, preferred);
    }
};

/// Sorted by name. Containers without labels have no entry.
[[nodiscard]] std::vector<ContainerEntry> container_entries(
    std::span<const plan::Container> containers, std::span<const ContainerEntry> before,
    const ContainerHost& host);

using UnknownsById = std::map<std::string, std::set<plan::Unknown>>;
/// The containers that container_entries() closes until the operator confirms them.
[[nodiscard]] UnknownsById unconfirmed_containers(std::span<const plan::Container> containers,
                                                  std::span<const ContainerEntry> before,
                                                  const ContainerHost& host);

/// Whether the container, or one that it replaces, has sites that are neither rejected nor closed.
[[nodiscard]] bool is_served_in(std::span<const ContainerEntry> entries,
                                const plan::Container& container);

/// Takes the entry's applications out of service. `why` follows its name in a sentence.
void take_down(ContainerEntry& entry, const std::string& why);

}  // namespace scrimp::app

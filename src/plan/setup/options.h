// The flags of `scrimplb setup` that the planner acts on.
#pragma once

#include <optional>
#include <string>

#include "base/endpoint.h"

namespace scrimp::plan {

struct SetupOptions {
    bool is_balancer = false;
    bool force = false;
    /// --print: the file may be meant for later, so checks of the present state are skipped.
    bool print_only = false;
    /// --join. A backend joins a cluster without this flag.
    bool joins = false;
    /// --run: this process becomes the node, as in a container.
    bool runs = false;
    /// --replace: this machine takes over the name of an offline machine.
    bool replaces = false;
    bool has_seeds = false;  ///< True if --seeds is given. The entries are in SetupFacts.
    std::string email{};
    std::string address{};  ///< An IP address or the name of an interface.
    /// Without a value, the user is asked if a container engine is installed.
    std::optional<bool> serves_containers{};
    bool tunnel = false;
    std::optional<Endpoint> tunnel_endpoint{};  ///< The port is 0 if the flag names none.
    /// Set if --tunnel-endpoint is a DNS name. `tunnel_endpoint` then contains only the port.
    std::string tunnel_hostname{};

    [[nodiscard]] bool requests_tunnel() const { return tunnel || tunnel_endpoint; }
};

}  // namespace scrimp::plan

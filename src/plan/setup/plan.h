// The result of planning `scrimplb setup`: the new main file, the new keys, and the report.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/endpoint.h"
#include "plan/setup/facts.h"
#include "plan/setup/main_file.h"
#include "wire/keyring.h"

namespace scrimp::plan {

/// A line of the report.
struct SetupNote {
    std::string topic{};
    std::string text{};
    bool is_warning = false;  ///< A warning is written to standard error.
};

struct TunnelPlan {
    std::optional<Endpoint> address{};  ///< No value if this machine is not in a tunnel.
    std::string private_key{};          ///< Empty if the key file is kept.
    bool keeps_peers = false;           ///< True if the stored list of peers is still valid.
    /// True if the endpoint, the key or the network is new, so peers may not find this machine.
    bool changes_identity = false;
    std::vector<Endpoint> balancers{};  ///< Where to register this machine. One is enough.
};

struct SetupPlan {
    MainFile file{};
    std::optional<wire::Keyring> keys{};  ///< No value if the keyring is kept.
    bool joins = false;                   ///< True if the node must find another balancer.
    std::optional<SetupGrant> joined{};   ///< The grant whose settings this run adopts.
    std::optional<Endpoint> address{};    ///< The node's address, if this run determines it.
    /// A generated name, or the host name in place of one. Empty if the name does not change.
    std::string name{};
    TunnelPlan tunnel{};
    std::vector<SetupNote> notes{};
};

/// What the operator must do after a balancer's address has changed.
inline constexpr const char* setup_rejoin_steps =
    "then each other machine needs a new invitation: scrimplb invite | ssh MACHINE scrimplb setup "
    "backend";

}  // namespace scrimp::plan

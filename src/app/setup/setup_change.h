// Turns the command line of `scrimplb setup` into a checked change that is ready to be applied.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "app/config/config.h"
#include "app/engines/common/engine.h"
#include "app/setup/managed_file.h"
#include "app/setup/setup.h"
#include "base/result.h"
#include "plan/setup/plan.h"
#include "service/tunnel/peers.h"

namespace scrimp::app {

struct SetupChange {
    ManagedFile file;  ///< The main file as it is now.
    plan::SetupOptions options{};
    plan::SetupFacts facts{};
    std::string dns_token{};  ///< The new content of dns_token_path. Empty if that file is kept.

    // Set by update_setup_plan().
    plan::SetupPlan plan{};
    std::string text{};  ///< The new main file.
    Config config{};     ///< The parsed `text`.
    bool changes_file = false;

    std::vector<ProxyChange> proxy_changes{};
    std::vector<std::string> stream_packages{};  ///< What the proxy lacks for TCP and UDP.
    std::vector<std::string> tunnel_packages{};
    std::vector<std::string> container_units{};
    /// Set by join_tunnel(). No value if the stored peers are kept.
    std::optional<std::vector<service::TunnelPeer>> tunnel_peers{};
};

/// Reports the decisions of the planner, and changes nothing.
[[nodiscard]] Result<SetupChange> prepare_setup(const SetupArguments& arguments);

/// Plans from the options and facts of `change`, and parses the resulting file.
[[nodiscard]] Result<void> update_setup_plan(SetupChange& change);

}  // namespace scrimp::app

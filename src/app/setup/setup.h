// `scrimplb setup`: makes a machine with the packages a balancer or a backend.
//
// plan_setup() finds out everything and changes nothing here, so a refusal leaves the machine as
// it was.
// carry_out() makes the changes, and succeeds when the node works.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "app/config/config.h"
#include "app/engines/common/engine.h"
#include "app/setup/command_options.h"
#include "app/setup/managed_file.h"
#include "base/result.h"
#include "service/admission/invitation.h"
#include "service/tunnel/peers.h"
#include "wire/keyring.h"

namespace scrimp::app {

struct SetupWishes {
    CommandOptions command{};
    bool is_balancer = false;
    std::string proxy{};
    std::string email{};
    std::string address{};
    std::vector<std::string> seeds{};
    std::string public_dns{};  ///< As for public_dns_of_url().
    std::string dns_token_file{};
    std::string invitation{};  ///< As for read_invitation().
    bool joins = false;        ///< A balancer asks for an invitation; a backend always does.
    std::optional<bool> serves_containers{};  ///< Nothing: a person is asked if there is an engine.
    /// This process becomes the node, as in a container. A machine that is set up stays as it is.
    bool runs = false;
    bool tunnel = false;  ///< Also where the machines reach each other without one.
    std::string tunnel_endpoint{};
};

struct TunnelPlan {
    std::string private_key{};  ///< Empty: the file stays as it is.
    /// Nothing: the stored ones stay as they are.
    std::optional<std::vector<service::TunnelPeer>> peers{};
    std::vector<std::string> packages{};  ///< To be installed.
};

struct SetupPlan {
    ManagedFile file;
    std::string text{};  ///< Of the main file.
    bool changes_file = false;
    Config config{};  ///< What `text` means.
    /// Nothing: the keyring stays as it is.
    std::optional<wire::Keyring> keys{};
    std::string dns_token{};  ///< For dns_token_path. Empty: that stays as it is.
    bool proves_dns = false;
    std::vector<ProxyChange> proxy_changes{};
    std::vector<std::string> stream_packages{};  ///< What the proxy lacks for TCP and UDP.
    bool joins = false;                          ///< Whether another balancer is to be found.
    std::vector<std::string> container_units{};  ///< To be started.
    TunnelPlan tunnel{};                         ///< Empty unless `config` has one.
};

/// Reports what it finds. The error is a sentence with the remedy.
[[nodiscard]] Result<SetupPlan> plan_setup(const SetupWishes& wishes);

/// Returns the exit status: 0, or exit_unconfirmed.
[[nodiscard]] Result<int> carry_out(const SetupPlan& plan, const CommandOptions& command);

/// For SetupWishes::runs: writes the files if there are none yet, and replaces this process by the
/// node.
[[nodiscard]] Error set_up_and_run(const SetupWishes& wishes);

}  // namespace scrimp::app

// Both ends of an invitation on the command line: `scrimplb invite` makes one, and `scrimplb setup`
// reads and redeems it.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "app/cluster/grant.h"
#include "app/commands/node_client.h"
#include "app/config/config.h"
#include "base/result.h"
#include "base/time.h"
#include "plan/setup/cluster.h"
#include "service/admission/invitation.h"

namespace scrimp::app {

inline constexpr Duration invitation_default = std::chrono::hours{1};
/// Machines that start later read the keyring from a store of secrets.
inline constexpr Duration invitation_longest = std::chrono::hours{24 * 7};

struct KnownBalancer {
    std::string name;
    Endpoint address;
    bool is_self;
    /// Its public address and port, if it is in this machine's tunnel.
    std::optional<Endpoint> tunnel_endpoint{};
    bool is_tunnelled = false;  ///< `address` is reached only through that.
};

/// The living ones, this node first. Fails if the node does not answer.
[[nodiscard]] Result<std::vector<KnownBalancer>> living_balancers(const NodeClient& node);
/// Like living_balancers(), but does not set `tunnel_endpoint` and `is_tunnelled`.
[[nodiscard]] Result<std::vector<KnownBalancer>> listed_balancers(const NodeClient& node);
/// Sets these two members from the node's status.
void add_tunnel_facts(const NodeClient& node, std::vector<KnownBalancer>& balancers);

/// Only the first invitation_addresses_max of `balancers` are in it.
[[nodiscard]] service::Invitation invitation_to(std::vector<Endpoint> balancers,
                                                const wire::Keyring& keys, Duration lifetime);

/// Needs the keys in `config`, so the admin socket alone does not allow it.
[[nodiscard]] Result<service::Invitation> make_invitation(const Config& config,
                                                          const NodeClient& node,
                                                          Duration lifetime);

/// `argument` is the invitation, "file:PATH", "-" for standard input, or empty.
[[nodiscard]] Result<std::optional<service::Invitation>> read_invitation(
    const std::string& argument, plan::SetupInvitationNeed need);

/// Asks its balancers, one after the other. The error is that of the first that has answered,
/// else of the first at a public address, else of the first.
[[nodiscard]] Result<Grant> redeem_invitation(const service::Invitation& invitation);

}  // namespace scrimp::app

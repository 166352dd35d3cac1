// What a machine gets for an invitation, as JSON: the gossip keys, the balancers, and the settings
// that members must have in common.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "app/config/config.h"
#include "base/endpoint.h"
#include "base/result.h"
#include "service/admission/used_name.h"
#include "service/tunnel/peer_exchange.h"
#include "text/json.h"
#include "wire/keyring.h"

namespace scrimp::app {

/// The keys of a main file, beside its providers, that a grant may have.
inline constexpr std::array shared_gossip_keys{"gossip-profile", "delegate-versions",
                                               "gossip-config"};

struct Grant {
    std::string balancer{};  ///< The name of the one that has answered.
    wire::Keyring keys{};    ///< Empty: the cluster does not encrypt.
    /// Keys of a main file: those of gossip, and `providers` with the cluster's seed stores and its
    /// balancers. None names a file or a program, or has credentials.
    Json settings = Json::object();
    /// The keys of load-balancer-config with which that balancer restricts access.
    std::vector<std::string> guards{};
    std::string seen_at{};  ///< The address from which the request came.
    std::optional<service::TunnelOffer> tunnel{};
    std::vector<service::UsedName> names{};
    Endpoint answered_at{};  ///< The address to which it went. It is not sent.
    Json site_guards{};      ///< See service::portable_guards().
};

/// `balancers`: where the living ones are reached, this one first. If `names` are too many
/// for a response, the last ones are left out.
[[nodiscard]] std::string grant_text(const Config& config, const std::vector<Endpoint>& balancers,
                                     const Endpoint& from,
                                     const std::optional<service::TunnelOffer>& tunnel = {},
                                     const std::vector<service::UsedName>& names = {});

/// Root writes the settings into a file, so those that a grant may not have are dropped here too.
[[nodiscard]] Result<Grant> parse_grant(std::string_view text);

/// The keys for Grant::guards.
[[nodiscard]] std::vector<std::string> guards_of(const Config& config);

/// An entry of `providers` for the node at this address.
[[nodiscard]] Json manual_provider(const Endpoint& node);

}  // namespace scrimp::app

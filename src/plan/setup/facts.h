// What the planner of `scrimplb setup` needs to know about this machine and its cluster. app/setup
// gathers these facts.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "base/endpoint.h"
#include "base/result.h"
#include "plan/setup/main_file.h"
#include "service/admission/invitation.h"
#include "service/admission/used_name.h"
#include "service/tunnel/addresses.h"
#include "service/tunnel/peer_exchange.h"
#include "wire/keyring.h"

namespace scrimp::plan {

/// One address of a network interface.
struct SetupInterface {
    std::string name{};
    Endpoint address{};
    int prefix = 0;
    bool is_up = true;
    bool is_loopback = false;
    bool is_global = true;    ///< Neither loopback nor link-local.
    bool is_lasting = true;   ///< Neither temporary nor deprecated.
    bool is_virtual = false;  ///< A bridge, a VPN or a dummy device.
};

struct SetupProxy {
    std::string name{};                              ///< The installed proxy.
    std::string default_name{};                      ///< The proxy of a file that names none.
    std::string access_log{};                        ///< The default log of the installed proxy.
    std::vector<std::string> default_access_logs{};  ///< Of all supported proxies.
};

struct SetupKeyring {
    std::string path{};
    bool exists = false;
    Result<wire::Keyring> keys = fail("the keyring was not read");
    wire::Keyring generated{};  ///< A random key, used if this machine starts a new cluster.
};

struct SetupInvitation {
    service::Invitation content{};
    std::vector<SetupSeed> balancers{};  ///< Its addresses, in the form that the file lists them.
};

/// A balancer's response to an invitation.
struct SetupGrant {
    std::string balancer{};
    wire::Keyring keys{};  ///< Empty if the cluster does not encrypt gossip.
    std::vector<SetupSeed> seeds{};
    SetupSection settings{};            ///< For MainFile::replace_settings().
    std::vector<std::string> guards{};  ///< The keys with which that balancer restricts access.
    std::optional<Endpoint> seen_at{};  ///< This machine's address as the balancer sees it.
    Endpoint answered_at{};
    std::optional<service::TunnelOffer> tunnel{};
    SetupSection site_guards{};  ///< For MainFile::add_site_guards().
};

struct TunnelFacts {
    /// The offer of another balancer of this machine's cluster. See needs_tunnel_offer().
    std::optional<service::TunnelOffer> cluster_offer{};
    /// The public key of the key file. No value if there is no such file.
    std::optional<Result<std::string>> stored_key{};
    std::string generated_key{};   ///< A random private key, used if the stored key cannot be.
    bool is_key_rejected = false;  ///< True if a balancer has rejected the key of an earlier plan.
    std::uint16_t free_port = service::tunnel_port_default;
    /// The usable addresses of tunnel_hostname(), at least one, or why there are none.
    Result<std::vector<Endpoint>> resolved = fail("it was not looked up");
};

struct NameFacts {
    std::string host{};
    std::string generated{};  ///< The name that has replaced the host name. Empty if none has.
    /// Returns a new name for the machine at `address`, whose name `taken` is in use.
    std::function<std::string(const std::string& taken, const Endpoint& address)> generate{};
    /// Empty if no balancer was asked.
    std::vector<service::UsedName> used{};
    std::string replace_answer{};  ///< See replace_question().
};

struct SetupFacts {
    bool file_exists = false;
    MainFile file{};      ///< The file as it is now.
    MainFile new_file{};  ///< The file that a first run starts from.
    std::int64_t unix_now = 0;
    Result<std::vector<SetupInterface>> interfaces{};
    bool has_docker = false;
    bool has_podman = false;
    SetupProxy proxy{};                        ///< Only on a balancer.
    std::optional<SetupSection> public_dns{};  ///< Only if a flag changes it.
    std::vector<SetupSeed> seeds{};            ///< From --seeds.
    SetupKeyring keyring{};
    std::optional<SetupInvitation> invitation{};  ///< See invitation_need().
    std::optional<SetupGrant> grant{};            ///< See needs_grant().
    TunnelFacts tunnel{};
    NameFacts names{};
    std::string address_answer{};    ///< See address_question().
    std::string container_answer{};  ///< See container_question().

    /// Empty if the interfaces could not be listed.
    [[nodiscard]] std::span<const SetupInterface> known_interfaces() const;
    [[nodiscard]] bool has_address(const Endpoint& address) const;
    /// True if an earlier run has given this machine the same role.
    [[nodiscard]] bool is_set_up_as(bool balancer) const;
};

[[nodiscard]] bool is_in_private_network(const Endpoint& address);

}  // namespace scrimp::plan

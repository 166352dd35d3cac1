// Keeps this node's part in the tunnel: its peers, which it exchanges with the balancers and
// stores, and the ports that it serves. scrimplb-tunnel, which runs as root, applies both.
//
// A member has one address. A balancer that announces a private one keeps it, for the backends
// there, and listens at its tunnel address too. A node that has only the tunnel reaches it by that.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>

#include "admin/judgement/tunnel.h"
#include "app/config/reload.h"
#include "app/state/tunnel_file.h"
#include "app/tunnel/helper_client.h"
#include "problems/problem.h"
#include "runtime/drivers/peer_calls.h"
#include "runtime/gossip/gossip_driver.h"
#include "runtime/host/file_thread.h"
#include "runtime/host/single_request.h"
#include "service/tunnel/endpoint_finder.h"
#include "service/tunnel/peer_exchange.h"
#include "service/tunnel/retired_ports.h"
#include "swim/types.h"

namespace scrimp::app {

/// The loop must not run on after the driver is destroyed.
class TunnelDriver {
  public:
    /// All must outlive the driver. The configuration must have a tunnel.
    struct Parts {
        const LiveConfig& live;
        runtime::FileThread& files;
        runtime::GossipDriver& gossip;
        runtime::PeerCalls& calls;
    };
    struct Revoked {
        std::string fault{};                ///< Why it is not stored or not in force here.
        std::vector<std::string> silent{};  ///< The balancers that have not confirmed it.
    };

    /// Reads the stored peers, and opens the ports.
    [[nodiscard]] static Result<std::unique_ptr<TunnelDriver>> open(boost::asio::io_context& loop,
                                                                    const Parts& parts);
    /// A balancer answers these at its tunnel port too. Call before begin().
    void serve_invitations(runtime::SideProtocol protocol) { invitations_ = std::move(protocol); }
    /// The node joins the cluster at this address, for the first time or again. Until then the
    /// helper keeps the ports of the previous run.
    void begin(const Endpoint& announced);
    void handle_event(const swim::MemberEvent& event);
    /// Takes the applications that are about to be announced. On a backend, changes those that are
    /// forwarded, and their conditions.
    void serve(std::vector<service::Application>& applications, service::Conditions& conditions);
    /// Removes the peer from this machine and from the other balancers. `done` is called once. If
    /// the peer is already revoked, the steps that may have failed are repeated.
    void revoke(service::TunnelPeer peer, const std::function<void(const Revoked&)>& done);

    [[nodiscard]] const service::TunnelPeers& peers() const { return peers_; }
    /// The address at which this node reaches the member that announces `announced`.
    [[nodiscard]] Endpoint route_to(const Endpoint& announced) const;
    /// Returns the balancers' current gossip addresses on a backend that has only the tunnel. Its
    /// configured seed is unreachable once that balancer announces another address.
    [[nodiscard]] std::vector<Endpoint> seeds() const;
    /// Where this node reaches that balancer's proxy, which the tunnel does not admit it to.
    [[nodiscard]] Endpoint entrance_of(const Endpoint& announced) const;
    /// The forwarded ports that are in use.
    [[nodiscard]] std::vector<service::ForwardedPort> forwarded() const;
    [[nodiscard]] service::TunnelOffer offer() const;
    /// `balancers`: the other living ones.
    [[nodiscard]] admin::TunnelStatus status(
        const std::vector<std::shared_ptr<const swim::Profile>>& balancers) const;

  private:
    using Exchanged = std::function<void(const service::TunnelPeer& balancer, bool has_answered)>;

    TunnelDriver(boost::asio::io_context& loop, const Parts& parts, StoredTunnel stored);

    [[nodiscard]] const wire::Keyring& keys() const;
    [[nodiscard]] std::vector<service::TunnelPeer> balancers() const;
    [[nodiscard]] Bytes answer(const Endpoint& from, ByteView request);
    void listen();
    void fetch_peers();
    void exchange(const service::TunnelPeer& balancer,
                  const std::optional<service::TunnelPeer>& news, const Exchanged& done);
    void take(const std::vector<service::TunnelPeer>& records);
    void tell_change(const service::TunnelPeer& peer) const;
    void handle_report();
    void look_up(const std::string& hostname);
    void apply();
    void update_aliases();
    void store();

    boost::asio::io_context& loop_;
    Parts parts_;
    TunnelSettings settings_;
    service::TunnelPeers peers_;
    service::TunnelPeer own_;  ///< What this machine's record is to say.
    service::EndpointFinder finder_;
    boost::asio::ip::tcp::resolver resolver_;  ///< Starts a thread at the first lookup.
    std::set<std::string> unresolved_;         ///< Names whose failure has been logged.
    std::vector<service::ForwardedPort> given_ports_;
    std::vector<service::ServedPort> ports_;
    service::RetiredPorts retired_;
    std::vector<runtime::Alias> aliases_;
    bool has_begun_ = false;
    std::set<std::string> fetching_;  ///< Keys of the balancers that are being asked.
    runtime::SideProtocol invitations_;
    runtime::RequestServer server_;
    TunnelHelperClient helper_;
    Problem listen_problem_;
    runtime::DeadlineTimer listen_timer_;
    runtime::DeadlineTimer fetch_timer_;
    runtime::DeadlineTimer retired_timer_;
};

}  // namespace scrimp::app

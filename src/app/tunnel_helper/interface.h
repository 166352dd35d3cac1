// The WireGuard interface, by the programs `ip` and `wg`. It is the kernel's, or else that of
// wireguard-go. All calls block.
#pragma once

#include <string>
#include <vector>

#include "app/config/config.h"
#include "base/result.h"
#include "service/tunnel/helper_protocol.h"

namespace scrimp::app {

class TunnelInterface {
  public:
    /// Removes one that is left from a process that was killed.
    TunnelInterface();
    /// Removes the interface.
    ~TunnelInterface();
    TunnelInterface(const TunnelInterface&) = delete;
    TunnelInterface& operator=(const TunnelInterface&) = delete;

    /// Makes it, without peers. `key_file` must have the private key of `settings`.
    [[nodiscard]] Result<void> create(const TunnelSettings& settings, const std::string& key_file);
    [[nodiscard]] static Result<void> set_mtu(int mtu);
    /// Removes the route that outlasts the interface.
    static void forget_network();
    /// `peers` are sorted. Each may send only from the address of its key. Those that stay as they
    /// were keep their sessions. A new peer without an endpoint gets its address in `last_seen`.
    [[nodiscard]] Result<void> set_peers(const std::vector<service::WantedPeer>& peers,
                                         const std::vector<service::PeerReport>& last_seen);
    /// The output of `wg show INTERFACE dump` without its first line, which has the private key.
    [[nodiscard]] static Result<std::string> dump();

  private:
    Network network_;
    std::vector<service::WantedPeer> peers_;
};

}  // namespace scrimp::app

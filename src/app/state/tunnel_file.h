// Keeps the peers of the tunnel, and the ports that it has forwarded, as tunnel.json in the state
// directory. A machine has one tunnel, so the file does not have the node's name.
//
//   {"version":1,"peers":[{"key":"…","name":"vps","endpoint":"203.0.113.5:51820",…}],
//    "ports":[{"application":"photos","port":61000,"target":"127.0.0.1:2283"}]}
//
// Reading and writing block.
#pragma once

#include <string>
#include <vector>

#include "base/result.h"
#include "service/tunnel/endpoint_finder.h"
#include "service/tunnel/peers.h"
#include "service/tunnel/served_ports.h"

namespace scrimp::app {

struct StoredTunnel {
    std::vector<service::TunnelPeer> peers{};
    std::vector<service::ForwardedPort> ports{};
    std::vector<service::WorkingEndpoint> working{};  ///< Of the balancers that have a DNS name.
};

[[nodiscard]] std::string render_tunnel_file(StoredTunnel stored);

/// What can be read of the file; empty if there is none. Changes nothing.
[[nodiscard]] StoredTunnel read_tunnel_file(const std::string& directory);
/// The same for one who will write the file: a damaged one is kept under another name.
[[nodiscard]] Result<StoredTunnel> load_tunnel_file(const std::string& directory);
[[nodiscard]] Result<void> write_tunnel_file(const std::string& directory, StoredTunnel stored);

}  // namespace scrimp::app

// scrimplb-tunnel: keeps the WireGuard interface and its rules, so that the daemon needs no
// privileges. It runs as root for as long as the tunnel is up.
//
// Its own key, the network and the ports of the node come from root's files. Peers and served ports
// come from the daemon (service/tunnel/helper_protocol.h), over a socket that only root and the
// daemon's group may open. They stay as they are while the daemon is away. It writes only the
// file of handover_file.h, and gives programs only keys, addresses and numbers that it has parsed.
//
// It ends with 0 once the configuration has no tunnel. After any other change but that of the MTU
// it fails, and systemd starts it again.
#pragma once

#include <string>
#include <vector>

namespace scrimp::app {

/// Runs scrimplb-tunnel with its arguments; returns the exit status.
int run_tunnel_helper(const std::vector<std::string>& words);

}  // namespace scrimp::app

// scrimplb-activate: runs the only step of a rollout that needs root, so that the daemon needs no
// privileges. systemd starts it when a client connects to its socket (LISTEN_FDS). It handles one
// request at a time (app/activation/protocol.h) and exits after a while without requests.
//
// It serves root and one other user, identified by SO_PEERCRED. It trusts the configuration file,
// which must belong to root, but no request: a text is accepted only if it is, byte for byte, what
// the generator writes for the configured paths and ports (proxy/generator/verify.h). The commands,
// their timeouts and the target come from the configuration.
//
// If it is killed, the target is still complete and checked. Whether the proxy has loaded it, the
// daemon finds out from the proxy, as after any reload.
#pragma once

#include <string>
#include <vector>

namespace scrimp::app {

/// Runs scrimplb-activate with its arguments; returns the exit status.
int run_activate(const std::vector<std::string>& words);

}  // namespace scrimp::app

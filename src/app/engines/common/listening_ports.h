// Finds the processes that listen on this host's ports. The kernel lists the sockets, and each
// process's fd directory in /proc shows which sockets it holds. Only root may read the fd
// directories of other users' processes; the sockets of those have no known holder.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <string>
#include <vector>

#include "admin/doctor/checks.h"
#include "app/engines/common/processes.h"
#include "base/endpoint.h"

namespace scrimp::app {

struct ListenPort {
    std::uint16_t number = 0;
    bool ipv6 = false;
    bool udp = false;
    bool reuses_address = false;  ///< The proxy binds this UDP port with SO_REUSEADDR.
};

struct PortHolder {
    std::uint16_t port = 0;
    pid_t pid = 0;
    std::string program;  ///< From /proc/PID/comm, 15 bytes at most.
    bool udp = false;
    friend bool operator==(const PortHolder&, const PortHolder&) = default;
};

/// The processes that listen on `ports`, at any address of the given family. If several processes
/// share a socket, each is listed.
[[nodiscard]] std::vector<PortHolder> find_port_holders(const std::vector<ListenPort>& ports);

/// Whether any process listens there, even if its name is not known.
[[nodiscard]] bool is_listened_on(const ListenPort& port);

/// The addresses on which anybody listens at this port.
[[nodiscard]] std::vector<Endpoint> listened_addresses(const ListenPort& port);

/// All sockets that listen on TCP or receive on UDP. If several processes share a socket, each is
/// listed.
[[nodiscard]] std::vector<admin::Listener> find_listeners();

/// Like find_listeners(), but does not look for the processes, which is much faster.
[[nodiscard]] std::vector<admin::Listener> list_sockets(bool with_udp);

/// Returns only the sockets on `ports`.
[[nodiscard]] std::vector<admin::Listener> find_listeners(const std::vector<ListenPort>& ports);

}  // namespace scrimp::app

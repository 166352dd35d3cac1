// Decides whether a connection to a backend is long-lived, or carries an ordinary request, from
// what the kernel knows about it. This is used for connections from before a lockout.
//
// nginx marks WebSockets and event streams with TCP keepalive. Other HTTP connections are judged by
// their traffic, which takes time, because an ordinary request must be allowed to finish.
#pragma once

#include <chrono>

#include "base/time.h"
#include "runtime/host/socket_table.h"
#include "service/table/lockouts.h"

namespace scrimp::app {

/// An ordinary request or gRPC call is expected to finish within this time after a lockout.
inline constexpr Duration lockout_short_grace = std::chrono::seconds{8};
/// Applies where the traffic of a stream is hard to tell from that of a slow response.
inline constexpr Duration lockout_long_grace = std::chrono::minutes{1};

struct SweptTraffic {
    service::TargetTraffic traffic{};
    bool is_unix = false;    ///< The kernel does not report the traffic of a Unix socket.
    bool is_marked = false;  ///< See Generator::marks_long_lived.
    /// The connection belongs to an old worker, so the proxy does not reuse it for many requests.
    bool is_retired = false;
    Duration since_lockout{};
};

[[nodiscard]] bool is_long_lived(const runtime::OutgoingConnection& connection,
                                 const SweptTraffic& swept);

}  // namespace scrimp::app

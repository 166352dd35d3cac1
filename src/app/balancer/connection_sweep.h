// Closes the long-lived connections that the proxy has opened to one target before a lockout.
//
// nginx and HAProxy leave such connections to their old workers, so the worker's start time
// identifies them. Caddy has only one process, and a node without root cannot see which process
// holds a socket. In these cases, they are the connections that the first sweep has found.
//
// The kernel does not know a connection's site, so sites with the same target are swept together.
// It does not know the visitor behind a connection to a target either. If only some addresses are
// locked out, the sweep therefore closes the connections that they have opened to the proxy.
//
// Every call blocks. The root helper runs sweeps for the node, and closes only connections of the
// proxy, whatever the node asks for.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/result.h"
#include "service/table/lockouts.h"

namespace scrimp {
class StructFields;
}

namespace scrimp::app {

/// Times are milliseconds since the machine has booted.
struct ConnectionSweep {
    /// Without an address, all connections of `clients` are closed, in every process of the proxy.
    service::SiteTarget target{};
    std::uint64_t started_by = 0;  ///< Workers that started later are not affected.
    std::uint64_t locked_at = 0;   ///< When the proxy confirmed the lockout.
    /// SweepResult::remaining of the previous sweep, if there was one.
    std::optional<std::vector<std::uint32_t>> sockets{};
    bool is_dry_run = false;         ///< Closes nothing, and fills SweepResult::long_lived instead.
    std::vector<Network> clients{};  ///< Only these are locked out. Empty means everybody.
    std::set<std::uint16_t> ports{};  ///< The proxy's ports at which `clients` connect.
};

struct SweepResult {
    std::size_t closed = 0;
    std::vector<std::uint32_t> remaining{};  ///< The inodes of old connections that are still open.
    std::string error{};                     ///< Why a long-lived connection is still open.
    std::vector<std::uint32_t> long_lived{};  ///< The inodes that a dry run has found.
};

struct SweptProxy {
    std::string program;  ///< Empty if the proxy is unknown. Nothing is closed then.
    bool marks_long_lived = false;
    bool reloads_in_place = false;
};

void visit_fields(StructFields& json, ConnectionSweep& sweep);
void visit_fields(StructFields& json, SweepResult& result);

[[nodiscard]] std::uint64_t milliseconds_since_boot();

/// Returns true if any process has a connection to the target, or if that is unknown.
[[nodiscard]] bool is_target_in_use(const service::SiteTarget& target);

/// Returns false if the sweep certainly has nothing to close. This needs no privileges.
[[nodiscard]] bool may_find_connections(const ConnectionSweep& sweep);

/// Fails if the target is invalid, or if the kernel does not list its sockets.
[[nodiscard]] Result<SweepResult> sweep_connections(const ConnectionSweep& sweep,
                                                    const SweptProxy& proxy);

}  // namespace scrimp::app

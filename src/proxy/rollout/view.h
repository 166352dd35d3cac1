// The state of a Rollout, for status pages and log lines. It shows why the proxy does not have the
// latest table.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.h"

namespace scrimp::proxy {

/// The result of a rollout.
enum class Verdict : std::uint8_t { Activated, Unchanged, Rejected, ReloadFailed, WriteFailed };
inline constexpr std::size_t verdicts_count = 5;
[[nodiscard]] std::string_view name_of(Verdict verdict);

/// Workers that a reload has replaced, and that still serve their open connections.
struct OldWorkers {
    std::uint32_t generations = 0;  ///< Without the overdue workers, like the next one.
    std::uint32_t workers = 0;
    /// Those that our nginx module has kept beyond four hours. They never delay a reload.
    std::uint32_t overdue_workers = 0;
    std::uint64_t used_bytes = 0;        ///< By all of them.
    std::uint64_t machine_bytes = 0;     ///< The machine's memory, or the proxy's limit.
    std::uint64_t generation_bytes = 0;  ///< What one more would take; 0 if that is not known.
    std::uint64_t free_bytes = 0;        ///< What the proxy can still take, if the above is known.
    friend bool operator==(const OldWorkers&, const OldWorkers&) = default;
};

/// A port that the proxy needs, and on which another program listens.
struct PortInUse {
    std::uint16_t number = 0;
    bool is_udp = false;
    std::string holder{};  ///< For example "apache2, process 812". Empty if it is unknown.
    friend bool operator==(const PortInUse&, const PortInUse&) = default;
};

/// Classifies why a rollout failed, or why an application is left out.
struct FailureCause {
    enum class Kind : std::uint8_t {
        Check,          ///< The check or the generator rejected the configuration.
        SitePort,       ///< The port of one application is in use.
        WebPort,        ///< The HTTP or HTTPS port, which all sites share, is in use.
        Write,          ///< A file could not be written.
        ReloadCommand,  ///< The reload command failed.
        NotLoaded,      ///< The reload command succeeded, but had no effect.
        Stopped,        ///< The reload command failed, and the proxy does not respond.
        Silent,         ///< The reload command succeeded, but the proxy does not respond.
    };

    Kind kind = Kind::Check;
    PortInUse port{};  ///< Only with SitePort and WebPort.
    /// With Check, the check's error if a check ran. With NotLoaded and Silent, its first warning.
    std::string check_output{};
    friend bool operator==(const FailureCause&, const FailureCause&) = default;
};

/// An application of the current table that is not rolled out.
struct LeftOut {
    std::string application;
    std::uint16_t listen_port = 0;
    std::string nodes;   ///< The nodes that announce the application: "b1, b2 and 3 more".
    std::string reason;  ///< The output of the check or the proxy.
    FailureCause cause{};
    std::string balancer{};  ///< See RolloutConfig::node_name.
    friend bool operator==(const LeftOut&, const LeftOut&) = default;
};

enum class Phase : std::uint8_t {
    Idle,
    Waiting,
    Checking,
    Searching,  ///< Bisecting for the applications that the check refuses.
    Reloading,
    Confirming,
    Restoring,
};
[[nodiscard]] std::string_view name_of(Phase phase);

struct RolloutView {
    Phase phase = Phase::Idle;
    std::string generation;      ///< The generation that the proxy serves; empty: unknown.
    std::uint64_t revision = 0;  ///< The revision of the served table; 0: none yet.
    std::uint64_t latest = 0;    ///< The revision of the newest table.
    Instant next = never;        ///< When the rollout continues by itself.
    std::string waits_for;       ///< Why the latest table waits longer than usual; else empty.
    std::string pinned;          ///< The pinned generation; else empty.
    /// The proxy serves a pinned text, or may do so. Then `revision` is not that of the served
    /// text.
    bool serves_pinned = false;
    std::vector<LeftOut> left_out;  ///< Sorted.
    OldWorkers old_workers;         ///< As last counted.
    std::uint64_t reloads = 0;
    std::uint64_t patches = 0;                          ///< Changes applied without a reload.
    std::array<std::uint64_t, verdicts_count> ended{};  ///< Rollouts since the start, by Verdict.
    std::string failure;         ///< Why the last rollout failed; empty after a success.
    bool is_rechecking = false;  ///< The rollout that handle_recheck() asked for has not ended.
    FailureCause cause{};        ///< Classifies `failure`.
    std::string balancer{};      ///< See RolloutConfig::node_name.
    /// When the latest rollout that has ended began. Its workers started later than that.
    Instant begun_at{};
};

}  // namespace scrimp::proxy

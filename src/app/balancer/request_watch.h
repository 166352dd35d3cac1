// Tells running requests from streams among the proxy's connections to one drained target.
//
// The kernel reports only how much data a connection has carried, and when. So each connection is
// followed over several rounds. nginx also marks WebSockets and event streams with TCP keepalive.
// An HTTP connection that may be waiting for its response always counts as a running request.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <utility>

#include "base/time.h"
#include "runtime/host/socket_table.h"
#include "service/queries/rotation_report.h"

namespace scrimp::app {

/// A connection without a mark is observed for this long before its traffic makes it a stream.
inline constexpr Duration stream_observation = std::chrono::seconds{10};

struct RequestCounts {
    std::size_t running = 0;
    std::size_t undecided = 0;  ///< See service::ApplicationReport::undecided.
    std::size_t streams = 0;    ///< Includes WebSockets and idle connections.
    friend bool operator==(const RequestCounts&, const RequestCounts&) = default;
};

class RequestWatch {
  public:
    /// `has_marks` is Generator::marks_long_lived.
    RequestWatch(Instant now, service::DrainedTarget target, bool has_marks)
        : target_(std::move(target)), has_marks_(has_marks), began_(now) {}

    /// Takes all connections to the target, in each round.
    [[nodiscard]] RequestCounts count(Instant now,
                                      std::span<const runtime::OutgoingConnection> connections);
    /// Takes a mark that the kernel's table does not show, as that of a Unix socket.
    void handle_mark(std::uint32_t inode);

  private:
    struct Followed {
        Instant since;
        std::uint64_t first_bytes;  ///< OutgoingConnection::bytes_received in the first round.
        runtime::OutgoingConnection last;
        bool is_marked = false;
        bool has_received = false;  ///< Since the proxy last sent data.
        int turns = 0;              ///< How often the proxy has sent data after the server.
    };
    using Kind = std::size_t RequestCounts::*;

    void follow(Instant now, Followed& followed, const runtime::OutgoingConnection& next) const;
    [[nodiscard]] bool has_server_spoken_last(const runtime::OutgoingConnection& connection) const;
    [[nodiscard]] Kind classify(Instant now, const Followed& followed) const;
    [[nodiscard]] Kind classify_http(Instant now, const Followed& followed) const;

    service::DrainedTarget target_;
    bool has_marks_;
    Instant began_;
    std::map<std::uint32_t, Followed> followed_;  ///< By inode.
};

}  // namespace scrimp::app

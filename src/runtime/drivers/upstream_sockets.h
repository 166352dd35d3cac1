// The sockets of the upstream monitor: it probes ports, and closes dead connections.
#pragma once

#include <cstddef>
#include <deque>
#include <functional>
#include <memory>
#include <set>

#include <boost/asio/io_context.hpp>

#include "base/endpoint.h"
#include "base/result.h"
#include "service/routing/upstream_monitor.h"

namespace scrimp::runtime {

// Checks whether a TCP port accepts connections: connects and closes again. It is the driver of
// service::UpstreamMonitor, which decides what to probe and what follows.
//
// A single packet may be lost, and the kernel repeats it only after a second. So each probe
// connects three times at short intervals, and the first answer counts. At most port_probes_max
// probes run at once. The others wait, urgent ones first, and their timeout starts when they do.

/// Each probe has up to three connections: few compared with the descriptors that a process may
/// have.
inline constexpr std::size_t port_probes_max = 64;
/// The timeout of a probe. With a round trip of 300 ms, to the other side of the world, the answers
/// to two of its three attempts still arrive in time.
inline constexpr Duration port_patience = std::chrono::milliseconds{400};

/// The loop must not run on after the prober is destroyed.
class PortProber {
  public:
    /// Called from the loop, once for each probe.
    using Done = std::function<void(const service::ProbePort&, service::PortAnswer)>;

    PortProber(boost::asio::io_context& loop, Done done);
    ~PortProber();
    void probe(const service::ProbePort& probe);

  private:
    struct Probe;
    void begin();
    void finish(const std::shared_ptr<Probe>& probe, service::PortAnswer answer);
    void try_once(const std::shared_ptr<Probe>& probe);

    boost::asio::io_context& loop_;
    Done done_;
    std::deque<service::ProbePort> waiting_;
    std::set<std::shared_ptr<Probe>> running_;
};

// Closes this machine's TCP connections to a host that no longer answers.
//
// nginx may have sent a request to that host over a kept-alive connection. It then waits for
// proxy_read_timeout, a minute, and no directive or reload shortens that. When the kernel closes
// the connection, nginx sees an error at once and still has time to try another backend. This uses
// SOCK_DESTROY of sock_diag(7), as `ss --kill` does. It needs CAP_NET_ADMIN and Linux 4.9 with
// CONFIG_INET_DIAG_DESTROY, which Debian sets.
//
// Cost: the kernel walks its table of connections once; some milliseconds with 100,000 of them.

/// Returns the number of closed connections. Both ends of each see an error and receive no further
/// byte. Sockets that listen at `to` stay open. Fails, in a sentence, without CAP_NET_ADMIN, and
/// then closes nothing, or if the kernel lacks the feature.
[[nodiscard]] Result<std::size_t> destroy_connections(const Endpoint& to);

}  // namespace scrimp::runtime

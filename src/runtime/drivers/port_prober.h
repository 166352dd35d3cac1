// Checks whether a TCP port accepts connections: connects and closes again. It is the driver of
// service::UpstreamMonitor, which decides what to probe and what follows.
//
// A single packet may be lost, and the kernel repeats it only after a second. So each probe
// connects three times at short intervals, and the first answer counts. At most port_probes_max
// probes run at once. The others wait, urgent ones first, and their timeout starts when they do.
#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <set>

#include <boost/asio/io_context.hpp>

#include "service/upstreams/upstream_monitor.h"

namespace scrimp::runtime {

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

}  // namespace scrimp::runtime

// Closes the proxy's connections to upstreams that have stopped responding, so that waiting
// requests are retried on other upstreams, and WebSocket clients reconnect.
//
// This happens once the proxy serves a table without the upstream, because an earlier retry might
// go to the same upstream. It happens twice more, for connections that old workers have opened
// since.
//
// The balancer keeps silent upstreams in its table if many fail at once, as those of a machine with
// most of the sites do. Their connections are closed only if the site has another upstream that
// still responds. The connections to a site's last upstream stay open, in case it returns.
#pragma once

#include <cstdint>
#include <functional>
#include <map>

#include <boost/asio/io_context.hpp>

#include "base/endpoint.h"
#include "base/result.h"
#include "runtime/loop/timer.h"
#include "service/table/routing_table.h"

namespace scrimp::app {

/// Within this time, an old worker has sent any request that it was starting during the reload.
inline constexpr Duration second_disconnect_delay = std::chrono::seconds{1};
/// If the balancer's own network is down, its probes find the other upstreams silent within this
/// time.
inline constexpr Duration kept_disconnect_delay = std::chrono::seconds{2};

/// The loop must not run on after this object is destroyed.
class StaleConnections {
  public:
    using Disconnected = std::function<void(const Result<std::size_t>& closed)>;
    /// Closes the connections to the endpoint, and reports their number, possibly later.
    using Disconnect = std::function<void(const Endpoint&, Disconnected)>;
    using CurrentTable = std::function<const service::RoutingTable&()>;

    StaleConnections(boost::asio::io_context& loop, Disconnect disconnect, CurrentTable table);

    /// `endpoint` does not respond. Tables after `revision` do not contain it, except those in
    /// which handle_table() finds it.
    void handle_silent(const Endpoint& endpoint, std::uint64_t revision);
    /// `endpoint` does not respond, but remains in the table.
    void handle_kept(const Endpoint& endpoint);
    /// `endpoint` accepts connections, but completes no request. It is not in the current table.
    void handle_hung(const Endpoint& endpoint);
    void handle_back(const Endpoint& endpoint);
    /// The proxy is about to receive this table.
    void handle_table(const service::RoutingTable& table);
    /// The proxy now serves the table with this revision.
    void handle_served(std::uint64_t revision);

  private:
    void disconnect(const Endpoint& endpoint);
    void disconnect_kept(Instant now);
    void handle_deadline(Instant now);
    void arm();

    Disconnect disconnect_;
    CurrentTable table_;
    std::map<Endpoint, std::uint64_t> waiting_;   ///< The last revision that contains the endpoint.
    std::multimap<Endpoint, Instant> once_more_;  ///< When to close connections again.
    std::map<Endpoint, Instant> kept_;  ///< When to look for another upstream; `never` afterwards.
    std::uint64_t served_ = 0;
    runtime::DeadlineTimer timer_;
    bool has_failed_ = false;  ///< Only the first of consecutive failures is logged.
};

}  // namespace scrimp::app

// Forwards the proxy's requests to the backends that send Early Hints, and removes the hints from
// the responses (proxy/generator/early_hints.h).
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include <boost/asio/io_context.hpp>

#include "base/endpoint.h"
#include "service/table/routing_table.h"

namespace scrimp::app {

/// The loop must not run on after the relay is destroyed.
class HintRelay {
  public:
    /// Resumes the sockets that a former process has left in `folder`. If that is empty, nothing is
    /// relayed.
    HintRelay(boost::asio::io_context& loop, std::string folder);

    /// Returns true if the backend is new. Backends that `table` lacks may be forgotten for it.
    bool add(const Endpoint& backend, const service::RoutingTable& table);
    [[nodiscard]] std::vector<Endpoint> backends() const;

  private:
    struct Listener;
    struct Load;
    bool listen(const Endpoint& backend);

    boost::asio::io_context& loop_;
    std::string folder_;
    std::shared_ptr<Load> load_;  ///< Counts the requests of all listeners.
    /// Null if the socket could not be created.
    std::map<Endpoint, std::shared_ptr<Listener>> listeners_;
};

}  // namespace scrimp::app

// Runs the service::HoldGate behind the socket at which the proxy asks about held requests. The
// protocol is in proxy/generator/hold.h. A released request may then wait for a slot.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include <boost/asio/io_context.hpp>

#include "app/balancer/slot_driver.h"
#include "runtime/http/server.h"
#include "runtime/loop/timer.h"
#include "service/routing/registry.h"
#include "service/upstreams/hold_gate.h"

namespace scrimp::app {

/// The loop must not run on after the driver is destroyed.
class HoldGateDriver {
  public:
    /// `registry` must outlive the driver. An empty `socket` means that the proxy holds no
    /// requests. If the socket cannot be created, the proxy forwards requests without waiting.
    HoldGateDriver(boost::asio::io_context& loop, const service::Registry& registry,
                   std::function<bool()> has_low_connection_limit, const std::string& socket);

    /// Call when the balancer's registry may have changed. `accepted` is the proxy's table, or
    /// null, and `served` is Deliveries::served().
    void handle_moved(const service::RoutingTable* accepted, std::optional<std::uint64_t> served);
    [[nodiscard]] bool is_listening() const { return server_ != nullptr; }

  private:
    struct Request {
        std::shared_ptr<runtime::HttpReply> reply;
        std::optional<service::SlotRequest> slot;
    };

    [[nodiscard]] std::size_t waiting_max() const;
    [[nodiscard]] std::size_t count_site_connections(const std::string& site) const;
    void respond(const service::SlotDecision& decision, const std::string& epoch);
    void handle_request(const admin::Request& request, std::shared_ptr<runtime::HttpReply> reply);
    void drop_disconnected();
    void run_actions();

    const service::Registry& registry_;
    std::function<bool()> has_low_connection_limit_;
    service::HoldGate gate_;
    SlotDriver slots_;
    std::map<service::HoldId, Request> requests_;
    std::uint64_t last_id_ = 0;
    std::optional<std::uint64_t> revision_;  ///< Of the table that was last looked at.
    runtime::DeadlineTimer timer_;
    std::unique_ptr<runtime::HttpServer> server_;
};

}  // namespace scrimp::app

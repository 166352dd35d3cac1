// Reports a php-fpm whose workers all hang. It does not affect the routing, so a rush never turns
// into errors.
//
// The node usually may not connect to php-fpm's socket. It asks the kernel instead whether
// connections are waiting while the accepted ones stay the same. A port receives a ping.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "problems/problem.h"
#include "runtime/drivers/health_driver.h"
#include "runtime/loop/timer.h"
#include "service/table/routing_table.h"

namespace scrimp::app {

/// The loop must not run on after this object is destroyed.
class PhpWatch {
  public:
    explicit PhpWatch(boost::asio::io_context& loop);

    /// Replaces the watched pools with those of the table.
    void watch(const service::RoutingTable& table);
    /// The subject of each problem is the name of an application.
    [[nodiscard]] std::vector<Problem> problems() const;

  private:
    struct Pool {
        std::set<std::string> applications{};
        std::vector<std::uint32_t> accepted{};
        Instant waits_since = never;
        std::optional<runtime::CheckRun> ping{};
        bool is_pinging = false;
    };

    void check(Instant now);
    void ping(Instant now, const std::string& address, const Endpoint& endpoint, Pool& pool);

    boost::asio::io_context& loop_;
    std::map<std::string, Pool> pools_;  ///< By address.
    runtime::DeadlineTimer timer_;
};

}  // namespace scrimp::app

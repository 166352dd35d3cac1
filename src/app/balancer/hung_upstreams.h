// Finds the moment at which the requests of a hung upstream can be given up.
//
// The health checks of an overloaded upstream time out too. So an upstream counts as hung only
// while the kernel shows that no connection to it receives a byte, and that none of them ends.
#pragma once

#include <functional>
#include <map>
#include <optional>

#include <boost/asio/io_context.hpp>

#include "base/endpoint.h"
#include "base/result.h"
#include "runtime/host/socket_table.h"
#include "runtime/loop/timer.h"

namespace scrimp::app {

inline constexpr Duration hung_silence = std::chrono::seconds{3};

/// The loop must not run on after this object is destroyed.
class HungUpstreams {
  public:
    using Count = std::function<Result<runtime::ConnectionCounts>(const Endpoint&)>;
    using Found = std::function<void(const Endpoint&)>;

    /// `found` is called for each suspect that has connections and stays silent. It is called once
    /// more if connections remain, because a retry can reach the same upstream.
    HungUpstreams(boost::asio::io_context& loop, Count count, Found found,
                  Duration silence = hung_silence);

    /// Takes service::hung_upstreams().
    void set_suspects(const std::map<Endpoint, Instant>& suspects);

  private:
    struct Suspect {
        Instant check_at{};
        std::optional<runtime::ConnectionCounts> counts{};
        bool was_found = false;
        Instant from{};
    };

    void check(Instant now);

    Count count_;
    Found found_;
    Duration silence_;
    std::map<Endpoint, Suspect> suspects_;
    runtime::DeadlineTimer timer_;
};

}  // namespace scrimp::app

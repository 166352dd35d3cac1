// The addresses at which visitors reach this balancer: from the resolvers of `public-dns.address`,
// else the first public one of an interface. They are looked up every minute. While a resolver
// fails, its last answer stays.
#pragma once

#include <cstddef>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include <boost/asio/io_context.hpp>

#include "app/config/config.h"
#include "runtime/loop/timer.h"

namespace scrimp::app {

/// The loop must not run on after it is destroyed.
class PublicAddresses {
  public:
    PublicAddresses(boost::asio::io_context& loop, const LoadBalancerConfig& config);

    [[nodiscard]] std::set<std::string> all() const;
    /// Why one is unknown or may be outdated; usually empty.
    [[nodiscard]] std::string failure() const;
    [[nodiscard]] Instant next_look() const { return next_look_; }

  private:
    struct Source {
        std::unique_ptr<providers::AddressSource> resolver;
        std::string address{};
        std::string failure{};
    };

    void look(std::size_t index);

    std::vector<Source> sources_;
    Instant next_look_{};
    runtime::DeadlineTimer timer_;
};

}  // namespace scrimp::app

// Resolves the names of devices without a node (`application-host`), and again at intervals.
//
// The backend announces the address, so balancers need no name server for a private network, and
// can compare it with their `device-networks`. A name keeps its address while the DNS still lists
// that among others, and while lookups fail. Without names there is no timer and no thread.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>

#include "base/endpoint.h"
#include "runtime/loop/timer.h"
#include "service/application/application.h"

namespace scrimp::app {

class DeviceNames {
  public:
    /// Short beside the time to live of most records, which getaddrinfo() does not tell.
    static constexpr Duration interval = std::chrono::seconds{10};

    /// `changed` is called after the first lookup of a name, and when its address changes.
    DeviceNames(boost::asio::io_context& loop, std::function<void()> changed);

    void set_applications(const std::vector<service::Application>& applications);
    /// Whether the first lookup of a name is under way.
    [[nodiscard]] bool is_waiting() const;
    /// Nothing if the application has no device, or its name has no address yet.
    [[nodiscard]] std::optional<Endpoint> address_of(const service::Application& application) const;
    /// The address that this node announces. It needs no permission as a device.
    void set_own_address(const Endpoint& address) { own_ = address.ip_text(); }
    /// The `application-host` for balancers: an address in place of a name, if it is known.
    [[nodiscard]] std::string announced_host(const service::Application& application) const;

  private:
    struct Lookup {
        std::optional<Endpoint> address{};
        bool is_running = false;
        bool has_ended = false;  ///< At least once.
        bool has_failed = false;
    };

    void look_up();
    void take(const std::string& name, const Result<std::vector<Endpoint>>& found);

    std::function<void()> changed_;
    std::string own_;
    std::map<std::string, Lookup> names_;
    boost::asio::ip::tcp::resolver resolver_;
    runtime::DeadlineTimer timer_;
    runtime::Lifetime lifetime_;
};

}  // namespace scrimp::app

#include "app/backend/device_names.h"

#include <algorithm>
#include <utility>

#include "runtime/host/log.h"
#include "runtime/loop/socket_address.h"

namespace scrimp::app {

DeviceNames::DeviceNames(boost::asio::io_context& loop, std::function<void()> changed)
    : changed_(std::move(changed)), resolver_(loop), timer_(loop, [this](Instant) { look_up(); }) {}

void DeviceNames::set_applications(const std::vector<service::Application>& applications) {
    auto before = std::exchange(names_, {});
    for (const service::Application& application : applications) {
        const std::string& host = application.options->application_host;
        if (!host.empty() && !parse_ip(host)) names_.emplace(host, before[host]);
    }
    look_up();
}

bool DeviceNames::is_waiting() const {
    return std::ranges::any_of(names_, [](const auto& each) { return !each.second.has_ended; });
}

std::optional<Endpoint> DeviceNames::address_of(const service::Application& application) const {
    const std::string& host = application.options->application_host;
    if (const auto known = names_.find(host); known != names_.end()) return known->second.address;
    const Result<Endpoint> address = parse_ip(host);
    return address ? std::optional(*address) : std::nullopt;
}

std::string DeviceNames::announced_host(const service::Application& application) const {
    const std::optional<Endpoint> address = address_of(application);
    if (!address) return application.options->application_host;
    return address->ip_text() == own_ ? "" : address->ip_text();
}

void DeviceNames::look_up() {
    timer_.arm(names_.empty() ? never : runtime::now() + interval);
    for (auto& [name, lookup] : names_) {
        if (std::exchange(lookup.is_running, true)) continue;
        const auto ended = [this, asked = name](
                               const boost::system::error_code& error,
                               const boost::asio::ip::tcp::resolver::results_type& results) {
            if (error) return take(asked, fail(error.message()));
            std::vector<Endpoint> found;
            for (const auto& each : results) {
                const Endpoint address = runtime::endpoint_of(each.endpoint().address(), 0);
                // Name servers that block a name answer with 0.0.0.0.
                if (!address.is_unspecified()) found.push_back(address);
            }
            found.empty() ? take(asked, fail("it has no address")) : take(asked, found);
        };
        resolver_.async_resolve(name, "", boost::asio::ip::resolver_base::flags(),
                                lifetime_.guard(ended));
    }
}

void DeviceNames::take(const std::string& name, const Result<std::vector<Endpoint>>& found) {
    const auto known = names_.find(name);
    if (known == names_.end()) return;
    Lookup& lookup = known->second;
    lookup.is_running = false;
    bool is_news = !std::exchange(lookup.has_ended, true);
    if (!std::exchange(lookup.has_failed, !found) && !found) {
        runtime::log_warning("application-host: cannot look up " + name + ": " +
                             found.error().message +
                             (lookup.address ? "; the previous address is still used" : ""));
    }
    if (found && std::ranges::find(*found, lookup.address) == found->end()) {
        // Many machines have no route for IPv6.
        const auto ipv4 = std::ranges::find_if(*found, &Endpoint::is_ipv4);
        lookup.address = ipv4 == found->end() ? found->front() : *ipv4;
        runtime::log_info("application-host: " + name + " is at " + lookup.address->ip_text());
        is_news = true;
    }
    if (is_news) changed_();
}

}  // namespace scrimp::app

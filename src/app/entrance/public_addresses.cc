#include "app/entrance/public_addresses.h"

#include <chrono>
#include <utility>

#include "providers/addresses.h"

namespace scrimp::app {
namespace {

constexpr Duration address_look_period = std::chrono::minutes{1};
/// An address may come late, as by DHCP.
constexpr Duration address_retry_pause = std::chrono::seconds{10};

/// The floating address may be on an interface of every balancer.
Result<Endpoint> public_address_of_interface(const Endpoint& floating) {
    const auto found = providers::enumerate_network().and_then(
        [&](const auto& all) { return providers::choose_public_address(all, floating); });
    return found ? found : fail(found.error().message + "; set public-dns.address");
}

}  // namespace

PublicAddresses::PublicAddresses(boost::asio::io_context& loop, const LoadBalancerConfig& config)
    : timer_(loop, [this](Instant) { look(0); }) {
    if (config.public_dns.names.empty()) return;
    for (const auto& [name, settings] : config.public_dns.resolvers) {
        // The configuration was checked by opening them.
        sources_.push_back({providers::find_resolver(name).value()->open(settings, loop).value()});
    }
    if (sources_.empty()) {
        const auto find = [floating = config.floating_address.address] {
            return public_address_of_interface(floating);
        };
        sources_.push_back({providers::make_source(find, loop)});
    }
    timer_.arm(runtime::now());
}

void PublicAddresses::look(std::size_t index) {
    if (index == sources_.size()) {
        next_look_ =
            runtime::now() + (failure().empty() ? address_look_period : address_retry_pause);
        return timer_.arm(next_look_);
    }
    sources_[index].resolver->resolve([this, index](const Result<Endpoint>& found) {
        Source& source = sources_[index];
        source.failure = found ? "" : found.error().message;
        if (found) source.address = found->ip_text();
        look(index + 1);
    });
}

std::set<std::string> PublicAddresses::all() const {
    std::set<std::string> addresses;
    for (const Source& source : sources_) {
        if (!source.address.empty()) addresses.insert(source.address);
    }
    return addresses;
}

std::string PublicAddresses::failure() const {
    for (const Source& source : sources_) {
        if (!source.failure.empty()) return "this balancer's address is unknown: " + source.failure;
    }
    return "";
}

}  // namespace scrimp::app

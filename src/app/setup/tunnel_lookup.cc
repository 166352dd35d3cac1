#include "app/setup/tunnel_lookup.h"

#include <algorithm>
#include <utility>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>

#include "plan/setup/facts.h"
#include "runtime/loop/socket_address.h"

namespace scrimp::app {

Result<std::vector<Endpoint>> resolve_tunnel_hostname(const service::TunnelHostname& hostname) {
    boost::asio::io_context loop;
    boost::system::error_code error;
    const auto results = boost::asio::ip::tcp::resolver(loop).resolve(
        hostname.name, "", boost::asio::ip::resolver_base::flags(), error);
    if (error) return fail(error.message());
    std::vector<Endpoint> found;
    found.reserve(results.size());
    for (const auto& each : results)
        found.push_back(runtime::endpoint_of(each.endpoint().address(), 0));
    found = service::usable_tunnel_addresses(std::move(found), hostname.port);
    if (!found.empty()) return found;
    return fail("it has no address that other machines can reach (also check /etc/hosts)");
}

std::vector<Endpoint> with_resolved_addresses(std::vector<Endpoint> addresses,
                                              const std::vector<std::string>& hostnames) {
    std::vector<Endpoint> added;
    for (const std::string& text : hostnames) {
        const auto hostname = service::parse_tunnel_hostname(text);
        if (!hostname || hostname->port == 0) continue;
        const auto resolved = resolve_tunnel_hostname(*hostname).value_or(std::vector<Endpoint>());
        const auto is_listed = [&addresses](const Endpoint& each) {
            return std::ranges::count(addresses, each) > 0;
        };
        if (std::ranges::none_of(resolved, is_listed))
            added.insert(added.end(), resolved.begin(), resolved.end());
    }
    addresses.insert(std::ranges::find_if_not(addresses, plan::is_in_private_network),
                     added.begin(), added.end());
    return addresses;
}

}  // namespace scrimp::app

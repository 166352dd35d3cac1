#include "service/tunnel/hostname.h"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "base/host_name.h"
#include "base/strings.h"

namespace scrimp::service {
namespace {

/// With its port, a name must fit the length byte of an invitation.
constexpr std::size_t tunnel_hostname_chars_max = 249;
/// The addresses are tried one after the other, so many wrong ones would delay the right one.
constexpr std::size_t tunnel_hostname_addresses_max = 4;

}  // namespace

bool is_tunnel_hostname(std::string_view name) {
    return is_host_name(name) && name.size() <= tunnel_hostname_chars_max &&
           name.find('.') != std::string_view::npos && !name.ends_with('.');
}

std::optional<TunnelHostname> parse_tunnel_hostname(std::string_view text) {
    text = trimmed(text);
    const std::size_t colon = text.find(':');
    TunnelHostname parsed{.name = lower(text.substr(0, colon))};
    if (parsed.name.ends_with('.')) parsed.name.pop_back();
    if (!is_tunnel_hostname(parsed.name)) return std::nullopt;
    if (colon == std::string_view::npos) return parsed;
    const Result<std::uint16_t> port = parse_port(text.substr(colon + 1));
    if (!port) return std::nullopt;
    parsed.port = *port;
    return parsed;
}

std::vector<Endpoint> usable_tunnel_addresses(std::vector<Endpoint> resolved, std::uint16_t port) {
    std::erase_if(resolved, [](const Endpoint& each) {
        return each.is_unspecified() || each.is_loopback() || each.is_link_local() ||
               each.is_multicast_or_broadcast();
    });
    for (Endpoint& each : resolved) each.port = port;
    // Name servers rotate their responses, and the order of the attempts must not depend on that.
    std::ranges::sort(resolved, {},
                      [](const Endpoint& each) { return std::pair(!each.is_ipv4(), each); });
    resolved.erase(std::unique(resolved.begin(), resolved.end()), resolved.end());
    resolved.resize(std::min(resolved.size(), tunnel_hostname_addresses_max));
    return resolved;
}

}  // namespace scrimp::service

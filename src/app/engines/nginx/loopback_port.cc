#include "app/engines/nginx/loopback_port.h"

#include <algorithm>

#include "app/engines/common/port_conflicts.h"
#include "app/engines/nginx/conflicts.h"
#include "base/endpoint.h"
#include "proxy/nginx/loopback.h"
#include "proxy/rollout/port_in_use.h"

namespace scrimp::app {
namespace {

/// If all of them are in use, the check reports the port's holder.
constexpr int loopback_ports_tried_max = 32;

/// Returns 0 if the text has no loopback server.
std::uint16_t loopback_port_in(const std::string& text) {
    for (const std::string& address : listen_addresses(text)) {
        if (proxy::is_nginx_loopback_address(address))
            return parse_endpoint(address).value_or(Endpoint()).port;
    }
    return 0;
}

/// Another program can have taken the port while nginx was stopped.
bool is_lost_port(std::uint16_t port, const std::string& program) {
    return std::ranges::any_of(listened_addresses({.number = port}), &Endpoint::is_unspecified) ||
           !check_ports({{.number = port}}, "nginx", program);
}

bool is_unused_port(std::uint16_t port) {
    return !is_listened_on({.number = port}) && !is_listened_on({.number = port, .ipv6 = true});
}

}  // namespace

std::uint16_t choose_loopback_port(const std::string& candidate, const std::string& installed,
                                   const std::set<std::string>& listened,
                                   const std::string& program) {
    const std::uint16_t own = loopback_port_in(candidate);
    const std::uint16_t unchanged = proxy::nginx_http_in(candidate).loopback_port;
    if (own == 0) return unchanged;
    const std::uint16_t current = loopback_port_in(installed);
    if (current != 0 && !is_lost_port(current, program))
        return current == own ? unchanged : current;
    for (int i = 0; i < loopback_ports_tried_max; ++i) {
        const auto port = static_cast<std::uint16_t>(own + i);
        if (!listened.contains(std::to_string(port)) && is_unused_port(port))
            return port == own ? unchanged : port;
    }
    return unchanged;
}

Result<void> check_loopback_port(const std::string& installed,
                                 const std::set<std::string>& listened) {
    const proxy::PortInUse port{loopback_port_in(installed), /*is_udp=*/false,
                                "nginx, for passwords and the cache"};
    if (!listened.contains(std::to_string(port.number))) return {};
    return fail(proxy::port_in_use_text(port) + ".\n" + proxy::port_in_use_record(port));
}

}  // namespace scrimp::app

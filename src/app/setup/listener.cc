#include "app/setup/listener.h"

#include <algorithm>
#include <iterator>

#include "app/engines/common/listening_ports.h"
#include "service/application/options.h"
#include "text/json_fields.h"

namespace scrimp::app {

std::vector<Endpoint> listening_at(std::uint16_t port, bool udp) {
    std::vector<Endpoint> all = listened_addresses({port, false, udp});
    std::ranges::copy(listened_addresses({port, true, udp}), std::back_inserter(all));
    return all;
}

void settle_loopback(Json& keys, bool is_balancer) {
    const auto is_localhost = [](const Endpoint& each) { return each == each.on_loopback(); };
    const std::string_view key = service::option_key::application_host;
    const std::string typed = string_at(keys, key);
    const auto port = read_port(value_at(keys, "application-port"));
    if (!port || (!typed.empty() && !parse_ip(typed).map(is_localhost).value_or(false))) return;
    const std::vector<Endpoint> found = listening_at(*port, string_at(keys, "protocol") == "udp");
    if (!is_balancer || std::ranges::any_of(found, &Endpoint::is_unspecified)) {
        keys.erase(key);
    } else if (typed.empty() && !found.empty() && std::ranges::all_of(found, is_localhost)) {
        keys[key] = found.front().ip_text();
    }
}

}  // namespace scrimp::app

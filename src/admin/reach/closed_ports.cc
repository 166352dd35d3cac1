#include "admin/reach/closed_ports.h"

#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/lines.h"
#include "base/strings.h"
#include "service/tunnel/addresses.h"

namespace scrimp::admin {
namespace {

constexpr std::uint16_t marker_port = 9;  // The discard service.
constexpr std::string_view closed_entry_prefix = "# closed ";

/// The second byte of a marker's address.
enum class MarkerKind : std::uint8_t { Control = 200, Tcp, Udp, Balancer };

Endpoint marker_address(MarkerKind kind, std::uint16_t value) {
    return *parse_ip(fmt::format("127.{}.{}.{}", static_cast<int>(kind), value / 256, value % 256),
                     marker_port);
}

std::string_view nft_family(const Endpoint& address) {
    return address.is_ipv4() ? "ip" : "ip6";
}

constexpr std::string_view closed_ports_template =
    R"(# Written by `scrimplb close-port`. To reopen a port, run `scrimplb close-port PORT --undo`.
{1}add table inet {0}
delete table inet {0}
table inet {0} {{
    chain incoming {{
        type filter hook prerouting priority -150; policy accept;
{2}    }}
    chain closed {{
        iifname {{ "lo", "{3}" }} accept
        fib daddr type != local accept
        ct direction reply accept
{4}        drop
    }}
    chain markers {{
        type filter hook output priority -150; policy accept;
        ip daddr {{ {5} }} udp dport {6} drop
    }}
}}
)";

}  // namespace

std::string TransportPort::text() const {
    return fmt::format("{}/{}", number, protocol());
}

std::string closed_ports_script(const ClosedPorts& ports) {
    if (ports.empty())
        return fmt::format("add table inet {0}\ndelete table inet {0}\n", closed_ports_table);
    std::string entries;
    std::string rules;
    std::set<std::string> markers;
    for (const auto& [port, balancers] : ports) {
        const std::string match = fmt::format("        {} dport {}", port.protocol(), port.number);
        entries.append(closed_entry_prefix).append(port.text());
        markers.insert(closed_marker(port).ip_text());
        for (const Endpoint& balancer : balancers) {
            entries += " " + balancer.ip_text();
            rules += fmt::format("{} {} saddr {} accept\n", match, nft_family(balancer),
                                 balancer.ip_text());
            markers.insert(allowed_marker(port, balancer).ip_text());
        }
        entries += '\n';
        rules += match + " goto closed\n";
    }
    std::string private_sources;
    for (const Network& each : private_networks()) {
        private_sources +=
            fmt::format("        {} saddr {} accept\n", nft_family(each.base), each.text());
    }
    return fmt::format(closed_ports_template, closed_ports_table, entries, rules,
                       service::tunnel_interface, private_sources, fmt::join(markers, ", "),
                       marker_port);
}

ClosedPorts parse_closed_ports(std::string_view script) {
    ClosedPorts ports;
    while (!script.empty()) {
        std::string_view line = take_line(script);
        if (!line.starts_with(closed_entry_prefix)) continue;
        line.remove_prefix(closed_entry_prefix.size());
        const std::string_view name = take_word(line);
        const auto number = parse_port(name.substr(0, name.find('/')));
        if (!number) continue;
        std::set<Endpoint>& balancers = ports[{*number, name.ends_with("/udp")}];
        while (!line.empty()) {
            if (const auto balancer = parse_ip(take_word(line))) balancers.insert(*balancer);
        }
    }
    return ports;
}

Endpoint closed_marker(TransportPort port) {
    return marker_address(port.is_udp ? MarkerKind::Udp : MarkerKind::Tcp, port.number);
}

Endpoint allowed_marker(TransportPort port, const Endpoint& balancer) {
    // A collision of this hash only hides a warning. It does not allow anybody to connect.
    unsigned hash = port.number + (port.is_udp ? 1U : 0U);
    for (const std::uint8_t byte : balancer.ip) hash = (hash * 257) + byte;
    return marker_address(MarkerKind::Balancer, static_cast<std::uint16_t>(hash));
}

Endpoint control_marker() {
    return marker_address(MarkerKind::Control, 1);
}

}  // namespace scrimp::admin

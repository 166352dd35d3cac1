#include "proxy/rollout/port_in_use.h"

#include "base/endpoint.h"
#include "base/lines.h"
#include "base/strings.h"

namespace scrimp::proxy {
namespace {

constexpr std::string_view port_record_prefix = "port-in-use: ";
constexpr std::size_t holder_chars_max = 100;

}  // namespace

std::string port_in_use_record(const PortInUse& port) {
    return std::string(port_record_prefix) + std::to_string(port.number) +
           (port.is_udp ? "/udp" : "/tcp") + (port.holder.empty() ? "" : " " + port.holder);
}

std::optional<PortInUse> find_port_in_use_record(std::string_view output) {
    while (!output.empty()) {
        std::string_view line = take_line(output);
        if (!skip(line, port_record_prefix)) continue;
        const auto number = parse_port(take_until(line, '/'));
        const std::string_view protocol = take_until(line, ' ');
        if (!number || (protocol != "tcp" && protocol != "udp")) continue;
        return PortInUse{*number, protocol == "udp", printable(line, holder_chars_max)};
    }
    return std::nullopt;
}

std::string port_in_use_text(const PortInUse& port, const std::string& machine) {
    return (port.is_udp ? "UDP port " : "TCP port ") + std::to_string(port.number) +
           " is already in use" + (machine.empty() ? "" : " on " + machine) +
           (port.holder.empty() ? "" : " (by " + port.holder + ")");
}

}  // namespace scrimp::proxy

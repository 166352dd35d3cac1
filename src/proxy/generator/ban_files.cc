#include "proxy/generator/ban_files.h"

#include <fmt/format.h>

#include "base/lines.h"
#include "proxy/generator/generator.h"

namespace scrimp::proxy {
namespace {

constexpr std::string_view stream_port_words = "# The firewall may apply bans to port ";

}  // namespace

std::string ban_folder(std::string_view target) {
    return dot_file_beside(target, ".bans");
}

std::vector<std::string> ban_file_names(const Endpoint& address) {
    const std::string name = address.ip_text();
    // A proxy in front may report an IPv4 client in the mapped form, which nginx keeps.
    if (address.is_ipv4()) return {name, "::ffff:" + name};
    return {name};
}

void write_stream_ports(Text& text, const StreamPorts& ports) {
    for (const std::uint16_t port : ports.tcp)
        text.line(fmt::format("{}{}/tcp", stream_port_words, port));
    for (const std::uint16_t port : ports.udp)
        text.line(fmt::format("{}{}/udp", stream_port_words, port));
}

StreamPorts stream_ports_in(std::string_view text, StreamPorts ports) {
    while (!text.empty()) {
        std::string_view line = take_line(text);
        if (!skip(line, stream_port_words)) continue;
        const auto port = parse_port(take_until(line, '/'));
        if (port) (line == "udp" ? ports.udp : ports.tcp).insert(*port);
    }
    return ports;
}

}  // namespace scrimp::proxy

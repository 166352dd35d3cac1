#include "admin/reach/ban_rules.h"

#include <cstdint>
#include <set>
#include <string_view>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace scrimp::admin {
namespace {

constexpr std::string_view ban_rules_template =
    R"(# Written by Scrimp LB and overwritten with the next ban: do not edit.
add {0}
delete {0}
{0} {{
{1}    chain incoming {{
        type filter hook input priority -150; policy accept;
{2}    }}
    chain markers {{
        type filter hook output priority -150; policy accept;
        ip daddr {3} udp dport {4} drop
    }}
}}
)";

}  // namespace

std::string ban_rules_script(std::span<const Endpoint> addresses, const proxy::StreamPorts& ports) {
    std::string sets;
    std::string rules;
    for (const bool is_ipv4 : {true, false}) {
        std::vector<std::string> elements;
        for (const Endpoint& each : addresses) {
            if (each.is_ipv4() == is_ipv4) elements.push_back(each.ip_text());
        }
        if (elements.empty()) continue;
        const std::string_view name = is_ipv4 ? "ipv4" : "ipv6";
        sets += fmt::format("    set banned_{0} {{ type {0}_addr; elements = {{\n{1}\n    }} }}\n",
                            name, fmt::join(elements, ",\n"));
        const auto add_rule = [&](std::string_view protocol, const std::set<std::uint16_t>& numbers,
                                  std::string_view verdict) {
            if (numbers.empty()) return;
            rules += fmt::format("        {} dport {{ {} }} {} saddr @banned_{} {}\n", protocol,
                                 fmt::join(numbers, ", "), is_ipv4 ? "ip" : "ip6", name, verdict);
        };
        add_rule("tcp", ports.tcp, "reject with tcp reset");
        add_rule("udp", ports.udp, "drop");
    }
    return fmt::format(ban_rules_template, fmt::format("table inet {}", ban_table), sets, rules,
                       ban_marker().ip_text(), ban_marker().port);
}

Endpoint ban_marker() {
    return *parse_endpoint("127.204.0.1:9");
}

}  // namespace scrimp::admin

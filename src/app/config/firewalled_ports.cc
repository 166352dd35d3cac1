// The key `firewalled-ports`.
#include <array>

#include "app/config/rows.h"
#include "base/endpoint.h"
#include "text/canonical.h"

namespace scrimp::app {
namespace {

constexpr std::size_t firewalled_ports_max = 1000;

void read_firewalled_ports(const Setting& key, std::vector<std::uint16_t>& ports) {
    const Json* const list = key.fields.value(key.spec.name, [](const Json& typed) {
        return canonical::list_of_words(typed, canonical::port);
    });
    if (list == nullptr) return;
    if (!list->is_array() || list->size() > firewalled_ports_max)
        return key.refuse("must be a list of at most 1000 ports");
    for (const Json& entry : *list) {
        const auto port = parse_port(entry.is_string() ? entry.get<std::string>() : entry.dump());
        if (!port) return key.refuse("must contain only ports from 1 to 65535");
        ports.push_back(*port);
    }
}

constexpr auto firewalled_ports_table = std::to_array<NodeRow>({
    {"firewalled-ports", takes::list(takes::port, firewalled_ports_max), no_default, Shown::All,
     Needs::Reload,
     "ports of guarded applications that are not [reported as open](security.md#public-ports)",
     [](const Setting& key, auto& to) { read_firewalled_ports(key, to.config.firewalled_ports); }},
});

}  // namespace

std::span<const NodeRow> firewalled_ports_rows() {
    return firewalled_ports_table;
}

}  // namespace scrimp::app

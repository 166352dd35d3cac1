#include <array>
#include <optional>
#include <string>
#include <vector>

#include "app/config/rows.h"
#include "base/strings.h"

namespace scrimp::app {
namespace {

void read_floating_ip(const Setting& key, FloatingAddress& to) {
    std::string text;
    key.into(text);
    if (text.empty()) return key.refuse("required, and missing");
    const Result<Endpoint> address = parse_ip(trimmed(text));
    if (!address || address->is_unspecified()) return key.refuse("must be an IP address");
    to.address = *address;
}

void read_floating_command(const Setting& key, FloatingAddress& to) {
    std::optional<std::vector<std::string>> words;
    key.into(words);
    if (!words || words->empty()) return key.refuse("required, and missing");
    to.command = *words;
}

constexpr auto floating_table = std::to_array<KeyRow<FloatingAddress>>({
    {"address", takes::text_of("IP address"), required_key, Shown::All, Needs::Restart,
     "the address that moves between the balancers", read_floating_ip},
    {"command", takes::command, required_key, Shown::Program, Needs::Restart,
     "the command that moves the address to this machine; it must finish within a minute",
     read_floating_command},
});

void read_floating_address(const Setting& key, LoadBalancerConfig& to) {
    if (Json* const object = key.fields.object(key.spec.name)) {
        read_object(floating_table, *object, key, to.floating_address);
    }
}

constexpr auto floating_address_table = std::to_array<BalancerRow>({
    {"floating-address", takes::object([] { return specs_of(floating_table); }), no_default,
     Shown::All, Needs::Restart,
     "a [floating address](high-availability.md#a-floating-address) for failover",
     read_floating_address},
});

}  // namespace

std::span<const BalancerRow> floating_address_rows() {
    return floating_address_table;
}

}  // namespace scrimp::app

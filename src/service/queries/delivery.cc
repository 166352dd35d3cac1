#include "service/queries/delivery.h"

#include <algorithm>
#include <array>
#include <string_view>

#include "base/strings.h"
#include "text/json_fields.h"

namespace scrimp::service {
namespace {

constexpr std::array<std::string_view, 5> delivery_state_names{"served", "refused", "silent",
                                                               "stuck", "pending"};
/// A reason may quote some lines of the proxy's output.
constexpr std::size_t delivery_reason_chars_max = 1500;

}  // namespace

Delivery combined(std::span<const Delivery> parts) {
    Delivery whole;
    for (const Delivery& part : parts) whole.state = std::max(whole.state, part.state);
    for (const Delivery& part : parts) {
        if (part.reason.empty() || part.is_served() != whole.is_served()) continue;
        whole.reason += (whole.reason.empty() ? "" : "; ") + part.reason;
    }
    return whole;
}

Delivery delivery_at(const std::string& balancer, Delivery delivery) {
    if (delivery.is_served()) return delivery;
    delivery.reason = balancer + " does not serve the latest change" +
                      (delivery.is_pending() ? " yet: " : ": ") + delivery.reason;
    return delivery;
}

void write_delivery(Json& body, const Delivery& delivery) {
    body["delivery"] = {{"state", delivery_state_names[static_cast<std::size_t>(delivery.state)]},
                        {"reason", delivery.reason}};
}

std::optional<Delivery> read_delivery(const Json& body) {
    const Json& delivery = value_at(body, "delivery");
    if (!delivery.is_object()) return std::nullopt;
    const auto* const name = std::ranges::find(delivery_state_names, string_at(delivery, "state"));
    return Delivery{name == delivery_state_names.end()
                        ? Delivery::State::Stuck
                        : static_cast<Delivery::State>(name - delivery_state_names.begin()),
                    printable_message(string_at(delivery, "reason"), delivery_reason_chars_max)};
}

}  // namespace scrimp::service

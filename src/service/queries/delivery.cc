#include "service/queries/delivery.h"

#include <algorithm>
#include <array>
#include <string_view>

namespace scrimp::service {
namespace {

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

static std::string_view name_of(Delivery::State state) {
    constexpr std::array names{"served", "refused", "silent", "stuck", "pending"};
    return names[static_cast<std::size_t>(state)];
}

void visit_fields(StructFields& json, Delivery& delivery) {
    if (!json.named("state", delivery.state, Delivery::State::Pending)) {
        delivery.state = Delivery::State::Stuck;
    }
    json.required("reason", delivery.reason,
                  {FieldLimits::Text::Escaped, delivery_reason_chars_max});
}

}  // namespace scrimp::service

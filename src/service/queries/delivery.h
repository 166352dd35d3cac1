// The answer to "is my change served?". A balancer gives it for its own proxy (served_tables.h),
// and a backend collects it from all balancers (deliveries.h).
#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <string>

#include "text/struct_fields.h"

namespace scrimp::service {

struct Delivery {
    /// Of several, the later one counts. So a command waits while any balancer is at work.
    enum class State : std::uint8_t {
        Served,   ///< Every new connection gets the change.
        Refused,  ///< The balancer or its proxy does not accept an application.
        Silent,   ///< The balancer does not answer, and its proxy may serve what it had.
        Stuck,    ///< The proxy takes no change until an operator acts.
        Pending,
    };

    State state = State::Served;
    std::string reason{};  ///< With Served: what could not be confirmed, if anything.

    [[nodiscard]] bool is_served() const { return state == State::Served; }
    [[nodiscard]] bool is_pending() const { return state == State::Pending; }
    friend bool operator==(const Delivery&, const Delivery&) = default;
};

/// Gives the present state of one change. A command that waits calls it again and again.
using DeliveryReader = std::function<Delivery()>;

/// Served if all parts are. It has the reasons of the parts that are not served, else of all.
[[nodiscard]] Delivery combined(std::span<const Delivery> parts);

/// A balancer's own answer, with its name in the reason.
[[nodiscard]] Delivery delivery_at(const std::string& balancer, Delivery delivery);

/// An unknown state is read as Stuck.
void visit_fields(StructFields& json, Delivery& delivery);

}  // namespace scrimp::service

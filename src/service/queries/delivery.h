// The answer to "is my change served?". A balancer gives it for its own proxy (served_tables.h),
// and a backend collects it from all balancers (deliveries.h).
#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <string>

#include "problems/problem.h"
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
    Problem problem{};   ///< Set in every state except Served.
    std::string note{};  ///< With Served, says what could not be confirmed. Usually empty.

    [[nodiscard]] bool is_served() const { return state == State::Served; }
    [[nodiscard]] bool is_pending() const { return state == State::Pending; }
    friend bool operator==(const Delivery&, const Delivery&) = default;
};

/// Gives the present state of one change. A command that waits calls it again and again.
using DeliveryReader = std::function<Delivery()>;

/// Returns a pending delivery. `cause` is a sentence that says what the change is waiting for.
[[nodiscard]] Delivery pending_delivery(std::string cause);

/// The result is served if all parts are served. Otherwise its problem contains the texts of all
/// parts that are not served, and has the kind of the first part in the resulting state.
[[nodiscard]] Delivery combined(std::span<const Delivery> parts);

/// An unknown state is read as Stuck.
void visit_fields(StructFields& json, Delivery& delivery);

}  // namespace scrimp::service

// A node name that a new machine must not take. A balancer sends these with its response to an
// invitation.
#pragma once

#include <optional>
#include <string>

#include "base/endpoint.h"

namespace scrimp::service {

struct UsedName {
    std::string name{};
    std::optional<Endpoint> address{};  ///< The machine's last address, if it is known.
    bool is_online = false;
};

}  // namespace scrimp::service

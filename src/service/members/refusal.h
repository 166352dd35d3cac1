// The reason why the registry does not route an announced application.
#pragma once

#include <compare>
#include <cstddef>
#include <string>

#include "service/application/refusal_kind.h"

namespace scrimp::service {

/// Why an announcement, or one application in it, is not routed. One line in the log, printable
/// ASCII.
struct Refusal {
    std::string member_name;
    std::string application;  ///< Empty: the whole announcement.
    std::string reason;
    /// The application gets traffic, but with the stricter access rules of another backend.
    bool is_served = false;
    RefusalKind kind = RefusalKind::Other;
    friend auto operator<=>(const Refusal&, const Refusal&) = default;
};

/// Limits the log lines that one member can cause at a time. The last refusal then counts the rest.
inline constexpr std::size_t refusals_per_member_max = 16;

}  // namespace scrimp::service

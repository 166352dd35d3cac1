// What a balancer stores about an application with a standby, and what it tells other balancers.
// In JSON, a record is the application as it is announced, with further keys:
//
//   {"failovers":[{"name":"shop",…,"switches":3,"needs-standby":true,"standby-member":"b2",
//                  "primary-member":"b1","guards":[{"name":"shop",…,"allow":["10.0.0.0/8"]}]}]}
//
// Earlier versions ignore the list. It is untrusted input: malformed records are skipped.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "service/application/application.h"

namespace scrimp::service {

/// The limit on records that are written, read, or kept without any backend.
inline constexpr std::size_t failover_records_max = 2 * applications_max;

struct FailoverRecord {
    Application place;  ///< Where the standby announces the application, as place_of() returns it.
    /// Counts the switches in both directions, so it is odd while the standby serves. Balancers
    /// adopt the highest count.
    std::uint64_t switches = 0;
    /// This balancer finds a healthy standby and no healthy primary.
    bool needs_standby = false;
    std::string standby_member{};
    std::string primary_member{};  ///< A backend that has announced `guards`.
    /// The guarded places of the primaries, as they were last announced.
    std::vector<Application> guards{};

    [[nodiscard]] bool is_on_standby() const { return switches % 2 == 1; }
    friend bool operator==(const FailoverRecord&, const FailoverRecord&) = default;
};

/// Adds "failovers" to the object, unless there are no records.
void write_failovers(nlohmann::json& object, const std::vector<FailoverRecord>& records);
[[nodiscard]] std::vector<FailoverRecord> read_failovers(const nlohmann::json& object);

}  // namespace scrimp::service

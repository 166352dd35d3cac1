#include "app/config/sections.h"

#include <array>
#include <string_view>

#include "app/config/fields.h"

namespace scrimp::app {
namespace {

/// For agent-grace. An agent that is down for more than an hour is not being upgraded.
constexpr Duration grace_max = std::chrono::hours{1};
/// Slow start has four steps, each with a reload. Shorter steps would not warm an application up.
constexpr Duration slow_start_min = std::chrono::seconds{1};
constexpr Duration slow_start_max = std::chrono::hours{1};
/// With a shorter half-life no upstream would ever be held back.
constexpr Duration half_life_min = std::chrono::seconds{1};
constexpr Duration half_life_max = std::chrono::hours{1};

/// "0s" turns the feature off.
void read_optional(Fields& fields, std::string_view key, Duration least, Duration most,
                   Duration& value) {
    const auto read = fields.duration(key, Duration::zero(), most);
    if (read && *read != Duration::zero() && *read < least) {
        return fields.refuse(key, "must be 0s, for none, or at least 1s");
    }
    value = read.value_or(value);
}

}  // namespace

RotationSettings read_rotation(Fields& fields) {
    RotationSettings read;
    constexpr std::array<std::string_view, 2> policies = {"all", "none"};
    if (const auto policy = fields.word("on-all-unhealthy", policies)) {
        if (*policy == "none") {
            read.rotation.on_all_unhealthy = service::OnAllUnhealthy::None;
        } else if (*policy != "all") {
            fields.refuse("on-all-unhealthy", "'" + *policy + "' is neither all nor none" +
                                                  suggestion(*policy, {"all", "none"}));
        }
    }
    read.sight.agent_grace = fields.duration("agent-grace", Duration::zero(), grace_max)
                                 .value_or(read.sight.agent_grace);
    read.sight.unavailable_share_max =
        fields.number("unavailable-share-max", 1, 100, canonical::percentage)
            .value_or(read.sight.unavailable_share_max);
    read_optional(fields, "slow-start", slow_start_min, slow_start_max, read.rotation.slow_start);
    read_optional(fields, "damping", half_life_min, half_life_max, read.rotation.damping_half_life);
    read.rotation.ejects_outliers = fields.flag("outlier-detection").value_or(true);
    return read;
}

}  // namespace scrimp::app

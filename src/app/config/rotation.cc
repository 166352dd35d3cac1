#include <array>
#include <string_view>

#include "app/config/rows.h"

namespace scrimp::app {
namespace {

/// An agent that is down for more than an hour is not being upgraded.
constexpr ValueType grace_time = takes::duration(Duration::zero(), std::chrono::hours{1});

/// For slow-start and damping. "0s" turns them off.
constexpr ValueType time_or_off{.kind = ValueKind::Interval,
                                .longest = std::chrono::hours{1},
                                .label = "duration, `1s` to `1h`, or `0s`"};
/// A shorter slow start would not warm an application up, and a shorter half-life would never hold
/// an upstream back.
constexpr Duration shortest_when_on = std::chrono::seconds{1};

constexpr std::array<std::string_view, 2> unhealthy_policies = {"all", "none"};

void read_time_or_off(const Setting& key, Duration& member) {
    key.into(member);
    if (member != Duration::zero() && member < shortest_when_on) {
        key.refuse("must be 0s, for none, or at least 1s");
    }
}

void read_unhealthy_policy(const Setting& key, LoadBalancerConfig& to) {
    const auto policy = key.fields.word(key.spec.name, unhealthy_policies);
    if (policy == "none") {
        to.rotation.rotation.on_all_unhealthy = service::OnAllUnhealthy::None;
    } else if (policy && policy != "all") {
        key.refuse("'" + *policy + "' is neither all nor none" +
                   suggestion(*policy, {"all", "none"}));
    }
}

constexpr auto rotation_table = std::to_array<BalancerRow>({
    {"on-all-unhealthy", takes::word(unhealthy_policies), R"("all")", Shown::All, Needs::Reload,
     "whether unhealthy backends receive requests when [no backend is "
     "healthy](health.md#which-backends-receive-requests)",
     read_unhealthy_policy},
    {"agent-grace", grace_time, R"("30s")", Shown::All, Needs::Reload,
     "how long a backend still receives requests after its node has died, if its port is open",
     [](const Setting& key, auto& to) { key.into(to.rotation.sight.agent_grace); }},
    {"unavailable-share-max", takes::percentage(1, 100), "50", Shown::All, Needs::Reload,
     "if more than this share of backends fails at once, keep their routes",
     [](const Setting& key, auto& to) { key.into(to.rotation.sight.unavailable_share_max); }},
    {"slow-start", time_or_off, R"("0s")", Shown::All, Needs::Reload,
     "how long a new backend takes to reach its full weight",
     [](const Setting& key, auto& to) { read_time_or_off(key, to.rotation.rotation.slow_start); }},
    {"damping", time_or_off, R"("1m")", Shown::All, Needs::Reload,
     "scales how long a backend that fails repeatedly is [held "
     "back](health.md#which-backends-receive-requests); `0s` disables this",
     [](const Setting& key, auto& to) {
         read_time_or_off(key, to.rotation.rotation.damping_half_life);
     }},
    {"failback-delay", grace_time, R"("1m")", Shown::All, Needs::Reload,
     "how long a primary must be healthy before it takes over from its "
     "[standby](health.md#standby)",
     [](const Setting& key, auto& to) { key.into(to.rotation.rotation.failback_delay); }},
    {"outlier-detection", takes::flag, "true", Shown::All, Needs::Reload,
     "remove a backend [whose requests fail](health.md#when-requests-fail) while other backends "
     "work",
     [](const Setting& key, auto& to) { key.into(to.rotation.rotation.ejects_outliers); }},
});

}  // namespace

std::span<const BalancerRow> rotation_rows() {
    return rotation_table;
}

}  // namespace scrimp::app

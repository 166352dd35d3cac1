// Reads the rule of a Traefik router, as far as domains and paths can express it.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <string_view>

#include "base/result.h"
#include "plan/containers/labels.h"

namespace scrimp::plan {

struct RulePlace {
    std::string host;  ///< As written, in lower case.
    std::string path;  ///< Empty: all.
    friend auto operator<=>(const RulePlace&, const RulePlace&) = default;
};

/// As many as an application may have.
inline constexpr std::size_t rule_places_max = 200;

/// Understands Host, HostSNI and PathPrefix with `&&`, `||` and parentheses. Each place has a host.
/// Cost: linear in the rule.
[[nodiscard]] Result<std::set<RulePlace>> parse_rule(std::string_view rule);

/// What can be said of any rule.
struct RuleOutline {
    /// They include all that the rule matches. A host may be empty for all, or `*` and an ending.
    std::set<RulePlace> places{};
    bool has_client_ip = false;
    bool has_condition = false;  ///< It leaves requests out by a `!`, a header or the like.
};
/// Fails only for wrong syntax, and beyond the limits.
[[nodiscard]] Result<RuleOutline> outline_rule(std::string_view rule);

/// The router's `priority`, or else the length of its rule. `router` has no prefix in its keys.
[[nodiscard]] std::int64_t router_priority(const Labels& router);

}  // namespace scrimp::plan

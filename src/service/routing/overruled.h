// Names the source of each option that a plan does not take from a backend's own announcement.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "service/routing/plan.h"
#include "text/struct_fields.h"

namespace scrimp::service {

struct OverruledOption {
    std::string path;  ///< As in SiteKey.
    std::string key;
    /// The first backends of the site that announce another value. If there are none, the cause is
    /// a rule that the balancer has or remembers.
    std::vector<std::string> machines;
    std::string changed{};   ///< If a later change applies, this is its OptionChange::origin().
    bool is_weaker = false;  ///< See falls_short().
    bool is_closed_by_loss = false;  ///< See lost_guards.h.
    friend bool operator==(const OverruledOption&, const OverruledOption&) = default;
};

/// Returns the options of the member's routes on this domain and listen port. `member` is
/// unescaped.
[[nodiscard]] std::vector<OverruledOption> overruled_options(const RoutingPlan& plan,
                                                             const std::string& member,
                                                             const Domain& domain,
                                                             std::int64_t port);

void visit_fields(StructFields& json, OverruledOption& option);

}  // namespace scrimp::service

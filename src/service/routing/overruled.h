// Finds the options of a backend that a balancer does not route as they are announced.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "service/sites/changed_applications.h"
#include "service/upstreams/upstream_history.h"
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

/// Of the member's routes on this domain and listen port. `statuses`: Registry::statuses().
[[nodiscard]] std::vector<OverruledOption> overruled_options(
    std::span<const UpstreamStatus> statuses, const std::string& member, const Domain& domain,
    std::int64_t port, std::span<const SupersededOption> superseded = {},
    bool has_weakened_sites = false);

void visit_fields(StructFields& json, OverruledOption& option);

}  // namespace scrimp::service

// Protects the sites of a balancer that has lost its stored option changes.
//
// Without those changes, an old file could bring back a revoked password. Until an operator accepts
// the loss, a site that would be less protected than before therefore rejects all clients.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "service/sites/site_memory.h"
#include "service/table/routing_table.h"

namespace scrimp::service {

struct LostGuards {
    std::int64_t since = 0;  ///< Unix seconds.
    /// The render_guard_record() of the table that was served last. It is empty if that is unknown.
    std::string record{};
    /// The record and the proxy's configuration are both lost, so every site is affected.
    bool closes_all = false;
    friend bool operator==(const LostGuards&, const LostGuards&) = default;
};

/// Returns the routes of `table` that are less protected than in `served`, each with its sites. A
/// guard that `set` has changed at or after `since` does not count.
[[nodiscard]] std::map<const Route*, std::set<std::string>> find_weakened(
    const RoutingTable& table, const RoutingTable& served, std::int64_t since,
    const SiteMemory& changes);

}  // namespace scrimp::service

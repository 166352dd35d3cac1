// Protects the sites of a balancer that has lost its stored option changes.
//
// Without those changes, an old file could bring back a revoked password. Until an operator accepts
// the loss, a site that would be less protected than before therefore rejects all clients.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "service/sites/site_memory.h"
#include "service/table/routing_table.h"

namespace scrimp::service {

struct LostGuards {
    std::int64_t since = 0;  ///< Unix seconds.
    /// The render_guard_record() of the table that was served last. It is empty if that is unknown.
    std::string record{};
    friend bool operator==(const LostGuards&, const LostGuards&) = default;
};

/// Closes the routes that are less protected than in `served`, unless `set` has changed those
/// guards at or after `since`. Returns the sites that it has closed, sorted.
std::vector<std::string> close_weakened(RoutingTable& table, const RoutingTable& served,
                                        std::int64_t since, const SiteMemory& changes);

}  // namespace scrimp::service

// Converts between a balancer's facts and what it keeps across a restart (snapshot.h).
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "service/routing/plan.h"
#include "service/sites/snapshot.h"

namespace scrimp::service {

[[nodiscard]] RoutingMemory routing_memory(const RoutingFacts& facts, const RoutingTable& table);
/// Sets `waiting` of each member to its applications without a route.
void note_waiting(const RoutingFacts& facts, const RoutingTable& table,
                  std::vector<SnapshotMember>& members);

/// Skips the entries that cannot be read. Returns a table without upstreams, through which the
/// applications that had routes keep their places.
[[nodiscard]] RoutingTable restore_facts(RoutingFacts& facts, Instant now,
                                         const std::vector<SnapshotMember>& members,
                                         const RoutingMemory& memory);
/// Marks all known authentication services as LoginFinding::Exempt.
void exempt_logins(RoutingFacts& facts, const RoutingPlan& plan);

}  // namespace scrimp::service

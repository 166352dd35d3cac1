// Updates the facts when a member announces something else, or is gone. `table` is the current one.
// A function that returns a bool returns true if the plan may change.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "service/routing/facts.h"
#include "swim/types.h"

namespace scrimp::service {

/// A member that joins later than this after the first event of the cluster is new, and gets a slow
/// start. Those that join earlier count as running before this balancer.
inline constexpr Duration own_start = std::chrono::seconds{30};

bool update_member(RoutingFacts& facts, const RoutingTable& table, Instant now,
                   const swim::Profile& profile);
bool remove_member(RoutingFacts& facts, const RoutingTable& table, Instant now,
                   const std::string& name, swim::Change change);
/// The member must await this list. Returns true if the list is valid.
bool update_list(RoutingFacts& facts, const RoutingTable& table, Instant now,
                 const std::string& name, const std::shared_ptr<const std::string>& text,
                 const std::string& source);

/// Remembers the sites that the member had in `before`, unless their application is in `after`.
void remember_sites(RoutingFacts& facts, const RoutingTable& table, Instant now,
                    const std::string& name, const AnnouncedBackend& before,
                    const std::vector<Application>& after);
/// Gives a slow start to the applications whose maintenance on this balancer ends.
void note_maintenance(RoutingFacts& facts, Instant now, const MaintenanceList& before);

}  // namespace scrimp::service

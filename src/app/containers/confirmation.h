// Decides which containers stay closed until the operator confirms their move. No I/O.
#pragma once

#include <set>
#include <span>

#include "app/config/container_file.h"
#include "app/containers/container_host.h"
#include "plan/containers/sites.h"
#include "plan/containers/unknowns.h"

namespace scrimp::app {

/// Whether the container, or one that it replaces, has sites that are neither rejected nor closed.
[[nodiscard]] bool is_served_in(std::span<const ContainerEntry> entries,
                                const plan::Container& container);

/// Whether unknowns would close the container. `before` contains the previous entries.
[[nodiscard]] bool may_need_confirmation(const plan::Container& container,
                                         std::span<const ContainerEntry> before,
                                         const ContainerHost& host);

/// Those of the container's unknowns that close it. A missing old proxy counts only if the
/// container has been found unconfirmed before.
[[nodiscard]] std::set<plan::Unknown> closing_unknowns(std::set<plan::Unknown> unknowns,
                                                       const plan::Container& container,
                                                       std::span<const ContainerEntry> before,
                                                       const MoveRecord& record);

/// Replaces the sites with an error if there are unknowns. If the old proxy only listened on the
/// loopback address, the sites instead stay available to the clients that could reach them before.
void close_unconfirmed(plan::ContainerSites& sites, const std::set<plan::Unknown>& unknowns,
                       bool is_balancer);

}  // namespace scrimp::app

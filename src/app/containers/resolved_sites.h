// Decides which sites of all containers may be served together. No I/O.
//
// Rejecting one container gives its requests to others, and may take their authentication service
// away, so the checks repeat until no more containers are rejected.
#pragma once

#include <set>
#include <span>
#include <vector>

#include "app/config/container_file.h"
#include "app/containers/container_host.h"
#include "plan/containers/sites.h"
#include "plan/containers/unknowns.h"

namespace scrimp::app {

struct ResolvedSites {
    /// The error explains why the container is rejected or closed. Sites have no address yet.
    plan::ContainerSites sites{};
    /// Applications that close the guarded paths of a rejected container.
    std::vector<Json> closed_paths{};
    std::set<plan::Unknown> unknowns{};  ///< What the operator has yet to confirm.
    bool is_unapproved = false;

    [[nodiscard]] bool has_labels() const { return !sites || !sites->empty(); }
};

/// Returns one element for each container. `before` contains the previous entries.
[[nodiscard]] std::vector<ResolvedSites> resolve_sites(std::span<const plan::Container> containers,
                                                       std::span<const ContainerEntry> before,
                                                       const ContainerHost& host);

}  // namespace scrimp::app

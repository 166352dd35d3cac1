// Gives the entry of one container its addresses, and the condition that follows from its state.
#pragma once

#include <span>
#include <string>

#include "app/config/container_file.h"
#include "app/containers/resolved_sites.h"

namespace scrimp::app {

/// `container` is one of `all`. The entry of a rejected container has no applications.
[[nodiscard]] ContainerEntry make_entry(const plan::Container& container,
                                        const ResolvedSites& resolved,
                                        std::span<const plan::Container> all,
                                        const ContainerHost& host);

}  // namespace scrimp::app

// Decides which containers with only another proxy's labels the operator wants to be served. No
// I/O.
//
// Downloaded Compose projects often contain such labels, so the labels alone publish nothing. A
// service is approved by the watcher's first run on a machine, or by a confirmation.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "app/config/container_file.h"
#include "app/containers/move_record.h"
#include "plan/containers/container.h"

namespace scrimp::app {

/// `container` is one of `all`.
[[nodiscard]] bool awaits_approval(const plan::Container& container,
                                   std::span<const plan::Container> all, const MoveRecord& record);

/// The value for `record.first_run`. If an earlier version has written `file`, approves the
/// services that it served. Otherwise this is a migration, which approves the services whose old
/// proxy is present. The first containers with sites on a machine that had none are also a
/// migration, but only from a stopped proxy outside their project.
[[nodiscard]] FirstRun first_run_of(std::span<const plan::Container> all, const ContainerFile& file,
                                    const MoveRecord& record);

/// Confirms the service. The containers that define or guard its sites become known.
void confirm_service(MoveRecord& record, const std::string& identity,
                     std::span<const plan::Container> all);

/// Discards the labels and proxy settings of each project that only has unapproved sites, so that
/// they cannot close or reconfigure other sites. `all` is `containers` with their definitions.
/// Returns whether a container was changed.
[[nodiscard]] bool set_aside_unapproved(std::vector<plan::Container>& containers,
                                        std::span<const plan::Container> all,
                                        const MoveRecord& record);

}  // namespace scrimp::app

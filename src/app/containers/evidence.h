// Finds the evidence with which others verify a container's addresses
// (app/config/container_addresses.h).
//
// If the container's process is visible, the evidence is that the process belongs to the container
// and still has its addresses. Our own images cannot see that process, but share the host's
// network. There the evidence is the host's end of the container's veth pair. An engine deletes
// that interface before it releases the address and the published ports, and the kernel does not
// reuse the index of an interface.
#pragma once

#include <vector>

#include "app/config/container_file.h"
#include "plan/containers/container.h"

namespace scrimp::app {

/// `network` is that of the container's plan::network_owner(). The result is empty if this process
/// can see neither the container's process nor its interfaces.
[[nodiscard]] std::vector<AddressEvidence> find_evidence(const plan::Container& container,
                                                         const plan::ContainerNetwork& network);

}  // namespace scrimp::app

// Reads what the kernel and the firmware know about this machine's place in the network.
#pragma once

#include "service/table/lan.h"

namespace scrimp::app {

/// A part that cannot be read is empty.
[[nodiscard]] service::HostNetwork read_host_network();

}  // namespace scrimp::app

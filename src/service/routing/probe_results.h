// Connects a registry to the UpstreamMonitor, which probes the ports of suspected backends.
#pragma once

#include "service/routing/registry.h"
#include "service/upstreams/upstream_monitor.h"

namespace scrimp::service {

/// The result refers to the registry.
[[nodiscard]] UpstreamMonitor monitor_of(const Registry& registry,
                                         UpstreamMonitorConfig config = {});

/// A probe's result applies until the opposite is found, or until the member is gone or has moved.
void note_probe(Registry& registry, Instant now, const UpstreamDown& result);
void note_probe(Registry& registry, Instant now, const UpstreamUp& result);

}  // namespace scrimp::service

// Decides which backends of a route receive its requests, and their weights.
#pragma once

#include "service/routing/allotment.h"

namespace scrimp::service {

/// Sets the upstreams of a route that has its options. They are empty if no backend can serve it.
void choose_upstreams(Route& route, const RouteGroup& group, OnAllUnhealthy on_all_unhealthy,
                      RefusalList& refusals);

}  // namespace scrimp::service

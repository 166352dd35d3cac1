// The step of a plan that prepares the routes for the option `share`.
#pragma once

#include "service/routing/claims.h"

namespace scrimp::service {

/// Removes the expired links, which closes their connections as `unshare` does. Also sets
/// Route::receives_share_keys.
void prepare_links(Planning& planning, const Claims& claims, RoutingTable& table);

}  // namespace scrimp::service

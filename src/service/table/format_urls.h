// Decides whether a restricted path also receives its URLs with an extension. Rails and other
// frameworks serve the content of /users at /users.json too.
#pragma once

#include "service/table/host_routes.h"

namespace scrimp::service {

/// Returns true if those URLs would otherwise reach the same target with less protection. The URLs
/// of another target or of a folder are other content, so the path does not take them.
[[nodiscard]] bool takes_formats(const HostRoutes& host, const RouteMatcher& matcher);

}  // namespace scrimp::service

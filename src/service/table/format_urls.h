// Decides which other URLs of an application a restricted path also receives. Rails and other
// frameworks serve the content of /users at /users.json too, and PHP at /index.php/users.
#pragma once

#include "service/table/host_routes.h"

namespace scrimp::service {

/// Returns true if those URLs would otherwise reach the same target with less protection. The URLs
/// of another target or of a folder are other content, so the path does not take them.
[[nodiscard]] bool takes_formats(const HostRoutes& host, const RouteMatcher& matcher);

/// Returns the value for RouteMatcher::front_controller_at. It is set if the path is part of a PHP
/// application, or is closed and may be.
[[nodiscard]] std::optional<std::size_t> front_controller_offset(const HostRoutes& host,
                                                                 const RouteMatcher& matcher);

}  // namespace scrimp::service

// Makes requests wait for a deployment or a slot in nginx (proxy/generator/hold.h).
//
// nginx has no queue, so a subrequest to the daemon does the waiting. A location has only one
// auth_request, which `forward-auth` may need, so a request passes three locations: the place's own
// checks the guards, the next one waits, and the last one forwards. The body stays unread until
// then.
#pragma once

#include <cstddef>
#include <string_view>

#include "proxy/nginx/location.h"

namespace scrimp::proxy {

/// Begins the path of the subrequest, which distinguishes it from that of a guard.
inline constexpr std::string_view nginx_hold_subrequest = "/.well-known/scrimplb/hold/";

/// How many of a request's ten changes of location the waiting uses.
inline constexpr std::size_t nginx_hold_location_changes = 2;

/// Writes to a location: sends the request to the named location `next` once it has passed the
/// access checks. nginx would execute `return` before them. An `if` that does not return would
/// disable this.
void write_jump_after_access(Text& text, std::string_view next);

/// Writes the named location `name`, in which a request waits before it goes on to `next`.
void write_hold_location(Text& text, const NginxPlace& place, std::string_view name,
                         std::string_view next);

/// Writes the locations of the subrequest, once for a place.
void write_hold_subrequest(Text& text, const NginxPlace& place);

}  // namespace scrimp::proxy

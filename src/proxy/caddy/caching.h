// The Caddy handlers that keep a site's cache lifetime off its errors (generator/caching.h).
#pragma once

#include <string_view>

#include "proxy/generator/caching.h"
#include "text/json_writer.h"

namespace scrimp::proxy {

/// A later handler sets this response header if it serves a file in place of a missing one. Such a
/// response receives no lifetime. The header itself is not sent.
inline constexpr std::string_view caddy_fallback_marker = "Scrimp-Fallback";

/// Writes the handlers for `headers.lifetimes` to an open list of handlers.
void write_caddy_lifetimes(JsonWriter& json, const ResponseHeaders& headers);

/// Writes the handlers that add `private` to the `Cache-Control` of every later response.
void write_caddy_private_caching(JsonWriter& json);

}  // namespace scrimp::proxy

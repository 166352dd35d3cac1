// The maps that examine a request before it is forwarded.
//
// nginx allocates 7 kB for each `if` in each server, so a rule that all servers need is a map in
// the http block. A map is evaluated only when one of our servers reads its variable.
#pragma once

#include <cstddef>
#include <string_view>
#include "proxy/generator/text.h"

namespace scrimp::proxy {

/// The values of $scrimp_traffic, which is empty for an ordinary request. They name locations.
inline constexpr std::string_view nginx_pages = "@scrimp_pages";
inline constexpr std::string_view nginx_writes = "@scrimp_writes";
inline constexpr std::string_view nginx_streams = "@scrimp_streams";
inline constexpr std::string_view nginx_long_lived = "@scrimp_long_lived";
inline constexpr std::string_view nginx_uploads = "@scrimp_uploads";

/// A body that does not go to nginx_uploads fits into a buffer of this size, so a full disk does
/// not affect it. nginx allocates only the body's length.
inline constexpr std::size_t nginx_body_buffer_bytes = std::size_t{64} << 10;

/// Defines $scrimp_port, $scrimp_port_number, $scrimp_destination, $scrimp_traffic and
/// $scrimp_pass. For a protocol upgrade, reading $scrimp_traffic also sets $scrimp_upgrade and
/// $scrimp_connection.
void write_request_maps(Text& text);

}  // namespace scrimp::proxy

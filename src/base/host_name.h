// Tells a host name from a mistyped IP address.
#pragma once

#include <cstddef>
#include <string_view>

namespace scrimp {

/// As text; RFC 1035 allows 255 octets on the wire.
inline constexpr std::size_t host_name_chars_max = 253;
/// RFC 1035, 2.3.4.
inline constexpr std::size_t host_label_chars_max = 63;

/// Whether the name can be looked up: letters, digits, '-', '_' and dots, perhaps one at the end.
/// Docker Compose gives containers names with '_'. A text whose last label is a number is a
/// mistyped address. service::Domain has the stricter rules for the names of sites.
[[nodiscard]] bool is_host_name(std::string_view text);

}  // namespace scrimp

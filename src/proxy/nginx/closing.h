// Asks HTTP/1.1 clients to close their connections shortly before a reload.
//
// Before 1.27.4 and without our module, an exiting worker closes its idle connections at once. A
// client may be sending a POST at that moment, and must not repeat it. So the node first creates a
// file that has the name of the running generation. While it exists, that generation's responses
// have `Connection: close`.
#pragma once

#include <cstddef>
#include <string_view>

#include "proxy/generator/generator.h"

namespace scrimp::proxy {

/// The location of the usual requests while the file exists.
inline constexpr std::string_view nginx_closing = "@scrimp_closing";

[[nodiscard]] bool closes_before_reload(const RenderOptions& options);

/// Writes to the http block. Returns the position of the generation in the text.
[[nodiscard]] std::size_t write_closing_maps(Text& text, const RenderOptions& options);

/// Writes to a location that has nginx_uncached_files, and whose named locations end with `suffix`.
void write_closing_check(Text& text, std::string_view suffix);

}  // namespace scrimp::proxy

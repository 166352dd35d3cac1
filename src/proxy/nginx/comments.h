// The comments that help an operator to read the generated configuration.
#pragma once

#include <span>
#include <string_view>
#include "proxy/generator/text.h"
#include "service/application/application.h"

namespace scrimp::proxy {

/// Begins each line of the comment above a server block.
inline constexpr std::string_view nginx_sites_comment = "# Sites:";

/// Explains the structure of the file, and the idioms that its server blocks use.
void write_reading_guide(Text& text);

/// Opens a server block below a comment with its domains.
void open_server(Text& text, std::span<const service::Domain* const> domains);

}  // namespace scrimp::proxy

// Finds the input note (proxy/generator/input_note.h) for a text of the nginx generator that has
// none: earlier versions stored their generations so. Names, domains and endpoints are read from
// the directives, further options of an application from its comments (proxy/nginx/quoting.h).
//
// Root runs none of this. A misreading gives a note for another text, which the helper refuses.
// Cost: linear.
#pragma once

#include <string>
#include <string_view>

#include "proxy/generator/generator.h"

namespace scrimp::proxy {

/// Empty if the text is of another generator.
[[nodiscard]] std::string nginx_input_note(std::string_view text);

/// Whether the text is rendered again from that note and the configured `options`. The error names
/// the first line that differs.
[[nodiscard]] Result<void> check_nginx_rendering(std::string_view text, RenderOptions options);

}  // namespace scrimp::proxy

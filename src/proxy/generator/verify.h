// Checks that a text comes from a generator, for a process that installs it as root.
//
// There is no list of allowed directives: it would duplicate the generator, and could allow too
// much. Instead the text's routing table is rendered again, and both texts must be equal byte for
// byte. So a text passes only if the generator writes it for some table of valid values.
#pragma once

#include <string_view>

#include "proxy/generator/generator.h"

namespace scrimp::proxy {

/// What a verified text was rendered from.
struct RenderInput {
    service::RoutingTable table;
    RenderOptions options;
};

/// The table comes from the text's input note (input_note.h). `options` are those of the
/// configuration file.
[[nodiscard]] Result<RenderInput> check_rendering(const Generator& generator, std::string_view text,
                                                  RenderOptions options);

/// The error names the first line of `text` that differs. `generation` is the one that `text`
/// names.
[[nodiscard]] Result<void> check_equal(std::string_view text, std::string_view generation,
                                       const Result<Rendered>& rendered);

}  // namespace scrimp::proxy

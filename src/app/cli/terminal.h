// Colours for people at a terminal. Programs that read the output get none.
#pragma once

#include <string>
#include <string_view>

namespace scrimp::app {

/// Whether standard output is a terminal that shows colours. NO_COLOR turns them off
/// (no-color.org).
[[nodiscard]] bool shows_colours();

/// Colours the states in a text of a node: each cell of a table, or word at the start of a line,
/// that is a state and nothing else.
[[nodiscard]] std::string painted(std::string_view text);

}  // namespace scrimp::app

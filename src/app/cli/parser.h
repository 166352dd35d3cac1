// Parses a command line strictly: each word is understood, or rejected with the cause.
#pragma once

#include <optional>
#include <string>
#include <vector>

namespace CLI {
class App;
}

namespace scrimp::app {

/// Returns the exit status if the words are invalid, or ask for the help or the version, and prints
/// the response. As in Go, a long flag may begin with one dash.
[[nodiscard]] std::optional<int> parse_command_line(CLI::App& cli, std::vector<std::string> words);

}  // namespace scrimp::app

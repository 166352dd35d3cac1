#include "app/cli/terminal.h"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <utility>

namespace scrimp::app {
namespace {

constexpr std::string_view green = "\x1b[32m";
constexpr std::string_view yellow = "\x1b[33m";
constexpr std::string_view red = "\x1b[31m";
constexpr std::string_view cyan = "\x1b[36m";
constexpr std::string_view no_colour = "\x1b[0m";

constexpr std::array<std::pair<std::string_view, std::string_view>, 17> colours{
    {{"up", green},
     {"alive", green},
     {"healthy", green},
     {"served", green},
     {"degraded", yellow},
     {"suspect", yellow},
     {"initial", yellow},
     {"doubtful", yellow},
     {"down", red},
     {"offline", red},
     {"problem", red},
     {"unhealthy", red},
     {"unavailable", red},
     {"dead", red},
     {"maintenance", cyan},
     {"draining", cyan},
     {"pinned", cyan}}};

/// The length of the cell at the start of `text`: cells end at two spaces or a line break.
std::size_t cell_length(std::string_view text) {
    return std::min({text.find("  "), text.find('\n'), text.size()});
}

}  // namespace

bool shows_colours() {
    const auto value = [](const char* name) {
        const char* const found = std::getenv(name);
        return std::string_view(found == nullptr ? "" : found);
    };
    return isatty(STDOUT_FILENO) == 1 && value("NO_COLOR").empty() && value("TERM") != "dumb";
}

std::string painted(std::string_view text) {
    std::string result;
    result.reserve(text.size() + text.size() / 4);
    while (!text.empty()) {
        const std::string_view cell = text.substr(0, cell_length(text));
        const auto* const colour =
            std::ranges::find(colours, cell, &std::pair<std::string_view, std::string_view>::first);
        if (colour == colours.end()) {
            result += cell;
        } else {
            result.append(colour->second).append(cell).append(no_colour);
        }
        text.remove_prefix(cell.size());
        // Spaces and line breaks up to the next cell.
        const std::size_t gap = std::min(text.find_first_not_of(" \n"), text.size());
        result += text.substr(0, gap);
        text.remove_prefix(gap);
    }
    return result;
}

}  // namespace scrimp::app

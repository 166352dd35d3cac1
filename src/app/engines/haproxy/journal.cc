#include "app/engines/haproxy/journal.h"

#include <algorithm>
#include <array>
#include <vector>

#include "base/lines.h"
#include "runtime/host/command.h"

namespace scrimp::app {

Result<std::string> read_haproxy_journal(const std::string& after,
                                         const runtime::LineVisitor& visit) {
    constexpr std::size_t journal_bytes_max = std::size_t{48} << 20;  // A line has up to 8 kB.
    std::vector<std::string> argv{"journalctl",           "--quiet",      "--all",
                                  "--identifier=haproxy", "--output=cat", "--show-cursor",
                                  "--lines=5000"};
    if (!after.empty()) argv.push_back("--after-cursor=" + after);
    return runtime::ask_program_for(std::move(argv), journal_bytes_max)
        .map([&](std::string_view text) {
            std::vector<std::string_view> lines;
            while (!text.empty()) lines.push_back(take_line(text));
            if (lines.empty() || !skip(lines.back(), "-- cursor: ")) return after;
            for (auto line = lines.rbegin() + 1; line != lines.rend() && visit(*line);) ++line;
            return std::string(lines.back());
        });
}

std::string termination_text(std::string_view state) {
    using Meaning = std::pair<std::string_view, std::string_view>;
    constexpr auto meanings = std::to_array<Meaning>({
        {"SC", "connection refused, or no backend"},
        {"sC", "the connection to the backend timed out"},
        {"SH", "the backend closed the connection without an answer"},
        {"sH", "the backend's answer timed out"},
        {"sQ", "timed out in the queue"},
        {"PR", "the site has too many concurrent requests"},
        {"PH", "the backend's answer is not valid"},
    });
    if (state.empty() || state.starts_with('-') || state.starts_with('L')) return "";
    const auto* const known = std::ranges::find(meanings, state, &Meaning::first);
    return (known == meanings.end() ? "" : std::string(known->second) + ": ") +
           "termination state " + std::string(state);
}

}  // namespace scrimp::app

// Lists every kind of problem by area. The troubleshooting page is generated from this list.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "problems/problem.h"

namespace scrimp::problems {

/// Where the packages install the troubleshooting page.
inline constexpr std::string_view troubleshooting_page =
    "/usr/share/doc/scrimplb/troubleshooting.md";

inline constexpr ProblemKind unclassified{
    "unclassified", ProblemSeverity::Warning, "A node of another version reports a problem",
    "The message comes from a node that runs an older or a newer version of Scrimp LB, so this "
    "node has no code for it. Follow the message, or run `scrimplb status` on the other node."};

struct Area {
    std::string_view title;
    std::span<const ProblemKind* const> kinds;
};
[[nodiscard]] std::span<const Area> catalogue();

/// Returns `unclassified` if no kind has this code.
[[nodiscard]] const ProblemKind& kind_with_code(std::string_view code);

/// Wraps the text in which a node without codes reports a problem.
[[nodiscard]] Problem from_older_node(std::string subject, std::string_view text);

/// Writes or reads `problem` under `key`, and its text under `text_key` for nodes without codes.
/// If only the text is present, the problem is `unclassified`, and it is passed on unchanged.
void visit_with_legacy_text(StructFields& json, const char* key, const char* text_key,
                            Problem& problem);

}  // namespace scrimp::problems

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
    "The message comes from a node that runs a newer version of Scrimp LB, so this "
    "node has no code for it. Follow the message, or run `scrimplb status` on the other node."};

inline constexpr ProblemKind node_outdated{
    "node-outdated", ProblemSeverity::Error, "A node's version is no longer supported",
    "A cluster can combine this version only with the previous release and with the Go program. An "
    "older balancer may reject sites or ignore changes, and an older backend may not follow `set`. "
    "[Upgrade](upgrading.md) the node. Its stored files stay valid."};

struct Area {
    std::string_view title;
    std::span<const ProblemKind* const> kinds;
};
[[nodiscard]] std::span<const Area> catalogue();

/// Returns `unclassified` if no kind has this code.
[[nodiscard]] const ProblemKind& kind_with_code(std::string_view code);

[[nodiscard]] Problem outdated_node_problem(const std::string& node);

}  // namespace scrimp::problems

// Collects the problems of a node into one list, in which each root cause appears once.
//
// Equal problems are merged, and a problem that only follows from another one is left out.
// `status`, `doctor`, the waiting commands, the dashboard, metrics and notifications read the list.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "admin/judgement/site.h"
#include "problems/problem.h"

namespace scrimp::admin {

struct ReportedProblem {
    Problem problem{};
    ProblemSeverity severity = ProblemSeverity::Note;
    std::optional<std::int64_t> since{};
    std::vector<Site> sites{};  ///< The sites that it affects, the most urgent first.
    /// True if a subsystem has reported it, false if it was found only by judging a site.
    bool is_node_wide = false;

    /// True unless it is a note.
    [[nodiscard]] bool degrades() const { return severity != ProblemSeverity::Note; }
    /// Returns a sentence about the sites that are down or degraded; empty if there are none.
    [[nodiscard]] std::string impact() const;
    /// Returns the impact, the cause and the fix as one paragraph.
    [[nodiscard]] std::string summary() const { return join_sentences(impact(), problem.text()); }
};

class ProblemRegistry {
  public:
    /// Ignores a problem without a kind.
    void report(const Problem& problem, std::optional<std::int64_t> since = std::nullopt);
    /// Adds the site to its problem. Call it in the order of by_urgency(), after report(), so that
    /// the fix of a node-wide problem is the one that is shown. Planned outages are not problems.
    void report_site(const Site& site);

    /// Returns the reported problem that causes `problem`, or else `problem` itself.
    [[nodiscard]] Problem root_cause(const Problem& problem) const;
    /// Returns the root causes, the most severe first.
    [[nodiscard]] std::vector<ReportedProblem> take() &&;

  private:
    ReportedProblem& entry_for(const Problem& problem);

    std::vector<ReportedProblem> entries_;
    /// Positions in `entries_` by code, subject and cause.
    std::map<std::tuple<std::string_view, std::string, std::string>, std::size_t> positions_;
};

/// Returns "a.example is down." or "3 sites are down: a.example, b.example, c.example."
[[nodiscard]] std::string affected_sites_text(const std::vector<std::string>& names,
                                              std::string_view state);

}  // namespace scrimp::admin

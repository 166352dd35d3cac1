#include "admin/judgement/problem_registry.h"

#include <algorithm>
#include <array>
#include <functional>
#include <limits>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "problems/cluster_kinds.h"
#include "problems/node_kinds.h"
#include "problems/proxy_kinds.h"
#include "text/text_format.h"

namespace scrimp::admin {
namespace {

constexpr std::size_t sites_in_sentence_max = 5;

/// While `root` is reported, `consequence` is not.
struct Implication {
    const ProblemKind* root;
    const ProblemKind* consequence;
    bool needs_same_subject = false;
    /// With more subjects of `root` than this, they probably have a common cause instead.
    std::size_t roots_max = std::numeric_limits<std::size_t>::max();
    /// False if the consequence has a fix of its own, which an affected site must show.
    bool explains_sites = true;
};

constexpr std::array implications{
    Implication{&problems::address_unknown, &problems::machine_offline},
    Implication{&problems::tunnel_down, &problems::machine_offline},
    Implication{&problems::tunnel_down, &problems::tunnel_silent},
    Implication{&problems::tunnel_down, &problems::balancer_silent},
    Implication{&problems::tunnel_down, &problems::backends_unreachable},
    Implication{&problems::tunnel_down, &problems::no_backend},
    Implication{&problems::tunnel_not_joined, &problems::machine_offline},
    Implication{&problems::tunnel_not_joined, &problems::balancer_silent},
    Implication{&problems::no_balancer, &problems::machine_offline},
    Implication{&problems::no_balancer, &problems::tunnel_silent},
    Implication{&problems::no_balancer, &problems::balancer_silent},
    Implication{&problems::gossip_unreadable, &problems::balancer_silent},
    Implication{&problems::machine_offline, &problems::tunnel_silent, true},
    // The proxy of an offline balancer may still be serving an old configuration.
    Implication{.root = &problems::machine_offline,
                .consequence = &problems::balancer_silent,
                .needs_same_subject = true,
                .explains_sites = false},
    Implication{&problems::tunnel_silent, &problems::balancer_silent, true},
    Implication{&problems::machine_offline, &problems::backends_unreachable, false, 2},
    Implication{&problems::node_not_running, &problems::backends_unreachable},
    Implication{&problems::machine_offline, &problems::no_backend},
    Implication{&problems::node_not_running, &problems::no_backend},
    Implication{&problems::machine_left, &problems::no_backend},
};

using SubjectsByKind = std::map<const ProblemKind*, std::set<std::string>>;

SubjectsByKind subjects_of(const std::vector<ReportedProblem>& entries) {
    SubjectsByKind subjects;
    for (const ReportedProblem& entry : entries) {
        subjects[entry.problem.kind].insert(entry.problem.subject);
    }
    return subjects;
}

bool applies(const Implication& rule, const Problem& problem, const SubjectsByKind& subjects) {
    const auto root = subjects.find(rule.root);
    return problem.kind == rule.consequence && root != subjects.end() &&
           root->second.size() <= rule.roots_max &&
           (!rule.needs_same_subject || root->second.contains(problem.subject));
}

bool is_consequence(const Problem& problem, const SubjectsByKind& subjects) {
    return std::ranges::any_of(
        implications, [&](const Implication& rule) { return applies(rule, problem, subjects); });
}

ProblemSeverity severity_of(SiteState state) {
    if (state == SiteState::Down) return ProblemSeverity::Error;
    return state == SiteState::Degraded ? ProblemSeverity::Warning : ProblemSeverity::Note;
}

/// Omits a path if the site around it belongs to the same application and is listed too.
std::vector<std::string> names_in(const std::vector<Site>& sites, SiteState state) {
    std::set<std::pair<std::string_view, std::string_view>> listed;
    for (const Site& site : sites) {
        if (site.state == state) listed.emplace(site.application, site.name);
    }
    std::vector<std::string> names;
    for (const Site& site : sites) {
        const std::string_view name = site.name;
        auto end = name.find('/');
        while (end != std::string_view::npos &&
               !listed.contains({site.application, name.substr(0, end)}))
            end = name.find('/', end + 1);
        if (site.state == state && end == std::string_view::npos) names.push_back(site.name);
    }
    return names;
}

}  // namespace

std::string affected_sites_text(const std::vector<std::string>& names, std::string_view state) {
    if (names.empty()) return {};
    if (names.size() == 1) return fmt::format("{} is {}.", names.front(), state);
    return fmt::format("{} sites are {}: {}.", names.size(), state,
                       shortened_list(names, sites_in_sentence_max));
}

std::string ReportedProblem::impact() const {
    std::string text;
    for (const SiteState state : {SiteState::Down, SiteState::Degraded}) {
        text = join_sentences(text, affected_sites_text(names_in(sites, state), name_of(state)));
    }
    return sites.size() == 1 ? join_sentences(text, sites.front().context) : text;
}

ReportedProblem& ProblemRegistry::entry_for(const Problem& problem) {
    const auto [position, is_new] =
        positions_.try_emplace({problem.code(), problem.subject, problem.cause}, entries_.size());
    if (is_new) entries_.push_back({.problem = problem});
    return entries_[position->second];
}

void ProblemRegistry::report(const Problem& problem, std::optional<std::int64_t> since) {
    if (!problem) return;
    ReportedProblem& entry = entry_for(problem);
    entry.severity = std::max(entry.severity, problem.kind->severity);
    entry.is_node_wide = true;
    if (!entry.since) entry.since = since;
}

void ProblemRegistry::report_site(const Site& site) {
    if (!site.problem || site.is_planned) return;
    ReportedProblem& entry = entry_for(site.problem);
    entry.severity = std::max(entry.severity, severity_of(site.state));
    if (!entry.since) entry.since = site.since;
    entry.sites.push_back(site);
}

Problem ProblemRegistry::root_cause(const Problem& problem) const {
    const SubjectsByKind subjects = subjects_of(entries_);
    for (const Implication& rule : implications) {
        if (!rule.explains_sites || !applies(rule, problem, subjects)) continue;
        const auto root = std::ranges::find_if(entries_, [&](const ReportedProblem& entry) {
            return entry.problem.kind == rule.root &&
                   (!rule.needs_same_subject || entry.problem.subject == problem.subject) &&
                   !is_consequence(entry.problem, subjects);
        });
        if (root != entries_.end()) return root->problem;
    }
    return problem;
}

std::vector<ReportedProblem> ProblemRegistry::take() && {
    // A problem that explains the state of a site always stays in the list.
    std::erase_if(entries_, [subjects = subjects_of(entries_)](const ReportedProblem& entry) {
        return entry.sites.empty() && is_consequence(entry.problem, subjects);
    });
    std::ranges::stable_sort(entries_, std::greater(), [](const ReportedProblem& entry) {
        return std::pair(entry.severity, !entry.sites.empty());
    });
    return std::move(entries_);
}

}  // namespace scrimp::admin

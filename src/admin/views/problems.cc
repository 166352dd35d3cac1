#include "admin/views/problems.h"

#include <algorithm>
#include <span>
#include <vector>

#include <fmt/format.h>

#include "admin/views/traffic.h"
#include "problems/cluster_kinds.h"
#include "text/dates.h"
#include "text/table.h"
#include "text/text_format.h"

namespace scrimp::admin {
namespace {

// These limits keep the status of a large cluster short. `scrimplb apps` lists all sites.
constexpr std::size_t problems_written_max = 100;
constexpr std::size_t problems_shown_max = 20;
constexpr std::size_t site_lines_max = 20;
/// Longer names of sites push their details to the right.
constexpr std::size_t site_name_columns_max = 40;

bool is_about_offline_machine(const Problem& problem) {
    return problem.is(problems::machine_offline) || problem.is(problems::node_not_running);
}

void write_reported_problem(JsonWriter& json, const ReportedProblem& entry) {
    const Problem& problem = entry.problem;
    json.begin_object();
    json.field("code", problem.code());
    json.field("severity", name_of(entry.severity));
    json.field("subject", problem.subject);
    json.field("cause", problem.cause);
    json.field("fix", problem.fix);
    if (entry.since) json.field("since", rfc3339(*entry.since));
    json.field("impact", entry.impact());
    json.field("site_count", entry.sites.size());
    json.begin_list("sites");
    for (std::size_t i = 0; i < std::min(entry.sites.size(), site_lines_max); ++i) {
        json.value(entry.sites[i].name);
    }
    json.end_list();
    json.end_object();
}

std::string code_suffix(const Problem& problem) {
    return fmt::format(" [{}]", problem.code());
}

std::string fix_line(const Problem& problem) {
    return problem.fix.empty() ? "" : status_line("", problem.fix);
}

/// `details` is followed by the site's traffic and guards.
std::string site_line(const Site& site, std::string details, std::size_t name_columns) {
    const auto append = [&details](const std::string& part) {
        if (!part.empty()) details.append(details.empty() ? "" : "; ").append(part);
    };
    if (site.traffic) append(traffic_words(*site.traffic));
    if (!site.guards.empty()) append("guarded by " + shortened_list(site.guards));
    std::string line = site.name;
    if (!details.empty()) {
        line.append(name_columns - std::min(name_columns, columns_of(site.name)) + 2, ' ');
    }
    return status_line(word_of(site), line + details);
}

std::string more_sites_line(std::size_t count) {
    if (count <= site_lines_max) return "";
    return status_line("", fmt::format("Run `scrimplb apps` to see {}.",
                                       counted(count - site_lines_max, "more site")));
}

/// A problem of a single site takes that site's line. Any other is followed by its sites.
std::string problem_lines(const ReportedProblem& entry, std::int64_t now,
                          std::size_t name_columns) {
    const Problem& problem = entry.problem;
    const auto dated = [&](const std::string& cause) {
        return with_age(cause, now, entry.since) + code_suffix(problem);
    };
    if (entry.sites.size() == 1 && !entry.is_node_wide) {
        const Site& site = entry.sites.front();
        return site_line(site, dated(site.reason()), name_columns) + fix_line(problem);
    }
    const char* const word = !entry.degrades()                   ? "note"
                             : is_about_offline_machine(problem) ? "offline"
                                                                 : "problem";
    std::string text = status_line(word, dated(problem.cause)) + fix_line(problem);
    for (std::size_t i = 0; i < std::min(entry.sites.size(), site_lines_max); ++i) {
        const Site& site = entry.sites[i];
        text += site_line(site, join_sentences(site.context, fmt::format("[{}]", problem.code())),
                          name_columns);
    }
    return text + more_sites_line(entry.sites.size());
}

std::string well_site_lines(const std::vector<const Site*>& sites, std::int64_t now,
                            std::size_t name_columns) {
    std::string text;
    std::size_t count = 0;
    std::string_view previous_fix;
    std::string_view noted_application;  // The paths of an application are counted together.
    for (const Site* const site : sites) {
        if (!is_well(*site) || count++ >= site_lines_max) continue;
        std::string details = site->problem ? with_age(site->reason(), now, site->since) : "";
        if (site->problem && !site->is_planned) details += code_suffix(site->problem);
        text += site_line(*site, std::move(details), name_columns);
        // A fix that many sites share is shown once.
        if (site->problem.fix != previous_fix) text += fix_line(site->problem);
        previous_fix = site->problem.fix;
        if (site->cache_note.empty() || site->application == noted_application) continue;
        text += status_line("", site->cache_note);
        noted_application = site->application;
    }
    return text + more_sites_line(count);
}

std::string replaced_machine_lines(const std::vector<OfflineRow>& machines, std::int64_t now) {
    std::string text;
    std::vector<std::string> names;
    for (const OfflineRow& machine : machines) {
        if (!machine.is_replaced) continue;
        names.push_back(machine.name);
        text += status_line("offline", fmt::format("{} was last seen {} ago and has been replaced.",
                                                   machine.name, age_text(now, machine.since)));
    }
    if (names.size() <= offline_listed_max) return text;
    return status_line("offline", fmt::format("{} machines have been replaced: {}.", names.size(),
                                              shortened_list(names, offline_listed_max)));
}

}  // namespace

std::string status_line(std::string_view word, std::string_view text) {
    return fmt::format("{:14}{}\n", word, text);
}

void write_problems(JsonWriter& json, const Judgement& judgement) {
    const std::span<const ReportedProblem> written =
        std::span(judgement.problems)
            .first(std::min(judgement.problems.size(), problems_written_max));
    json.field("problem_count", judgement.problems.size());
    json.begin_list("problems");
    for (const ReportedProblem& entry : written) write_reported_problem(json, entry);
    json.end_list();
    json.list_field("warnings", warnings_of(judgement));
}

std::string problems_and_sites_text(const Judgement& judgement, std::int64_t now) {
    const std::vector<const Site*> sites = by_urgency(judgement.sites);
    std::size_t name_columns = 0;
    for (const Site* const site : sites)
        name_columns = std::max(name_columns, columns_of(site->name));
    name_columns = std::min(name_columns, site_name_columns_max);
    std::string degrading;
    std::string notes;
    std::size_t count = 0;
    for (const ReportedProblem& entry : judgement.problems) {
        // A note about sites that are up is shown in their own lines.
        if (!entry.degrades() && !entry.sites.empty()) continue;
        if (count++ >= problems_shown_max) continue;
        (entry.degrades() ? degrading : notes) += problem_lines(entry, now, name_columns);
    }
    if (count > problems_shown_max) {
        degrading +=
            status_line("", fmt::format("Run `scrimplb status --format json` to see {}.",
                                        counted(count - problems_shown_max, "more problem")));
    }
    return degrading + replaced_machine_lines(judgement.offline, now) +
           well_site_lines(sites, now, name_columns) + notes;
}

}  // namespace scrimp::admin

#include "admin/judgement/judgement.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "admin/judgement/cluster_problems.h"
#include "admin/judgement/logins.h"
#include "admin/judgement/own_sites.h"
#include "admin/judgement/proxy_problems.h"
#include "admin/judgement/site_problems.h"
#include "problems/cluster_kinds.h"
#include "problems/site_kinds.h"
#include "text/text_format.h"

namespace scrimp::admin {
namespace {

constexpr std::size_t warnings_max = 10;

void mark_replaced(const RoutesView& routes, std::vector<OfflineRow>& machines) {
    if (machines.empty()) return;
    std::set<std::string_view> offline;
    for (const OfflineRow& machine : machines) offline.insert(machine.name);
    std::map<std::string, std::size_t> healthy;
    for (const VacantRow& row : routes.vacant) {
        for (const std::string& place : places_of(row.route)) healthy[place];
    }
    for (const RouteRow& route : routes.routes) {
        const auto count = std::ranges::count_if(route.upstreams, [&](const UpstreamRow& each) {
            return !is_failing_state(each.state) && !offline.contains(each.member_name);
        });
        for (const std::string& place : places_of(route)) {
            healthy[place] += static_cast<std::size_t>(count);
        }
    }
    for (OfflineRow& machine : machines) {
        if (machine.served.empty()) continue;
        machine.is_replaced = std::ranges::all_of(machine.served, [&](const RouteRow& route) {
            const auto now = healthy.find(places_of(route).front());
            return route.backends_before > 0 &&
                   (now == healthy.end() || now->second >= route.backends_before);
        });
    }
}

/// Adds the port to the names of web sites that differ only in their ports:
/// "shop.example:8443/api".
void add_ports_to_equal_names(std::vector<Site>& sites) {
    constexpr std::uint16_t implied_port = 443;
    std::map<std::string, std::set<std::uint16_t>> ports;
    for (const Site& site : sites) ports[site.name].insert(site.listen_port);
    for (Site& site : sites) {
        if (site.listen_port == implied_port || ports[site.name].size() < 2) continue;
        const std::size_t domain_end = std::min(site.name.find_first_of("/ "), site.name.size());
        site.name.insert(domain_end, fmt::format(":{}", site.listen_port));
    }
}

/// Returns the problem that keeps this node's latest change from a balancer, if there is one. The
/// node's own proxy is described by its rollout, so that the two reports merge.
std::vector<Problem> delivery_problems(const Situation& situation) {
    std::vector<Problem> found = situation.delivery;
    if (situation.rollout == nullptr) return found;
    std::vector<Problem> own = rollout_problems(situation.proxy, *situation.rollout);
    if (situation.rollout->unheard)
        own = {situation.proxy_failure.value_or(silent_proxy_problem(situation.proxy))};
    for (Problem& each : found) {
        if (each.subject == situation.node_name && !own.empty()) each = own.front();
    }
    return found;
}

/// Marks this machine's sites while a balancer lacks its latest change. Sites that are down for
/// maintenance keep that state. `sites` begins with those of the routes.
void mark_undelivered(const Situation& situation, const Problem& cause, std::vector<Site>& sites) {
    const auto is_own = [&situation](std::size_t at) {
        if (situation.routes == nullptr) return true;
        const std::vector<RouteRow>& routes = situation.routes->routes;
        return at < routes.size() && std::ranges::count(routes[at].upstreams, situation.node_name,
                                                        &UpstreamRow::member_name) > 0;
    };
    for (std::size_t at = 0; at < sites.size(); ++at) {
        Site& site = sites[at];
        if (site.state == SiteState::Up && is_own(at)) site.set(SiteState::Degraded, cause);
    }
}

void mark_broken_folders(const Situation& situation, std::vector<Site>& sites) {
    for (const Problem& problem : situation.reported) {
        if (!problem.is(problems::folder_missing) && !problem.is(problems::folder_unreadable) &&
            !problem.is(problems::folder_closed) && !problem.is(problems::php_hangs))
            continue;
        for (Site& site : sites) {
            if (site.application == problem.subject && site.state != SiteState::Down)
                site.set(SiteState::Down, problem);
        }
    }
}

void report_offline(const Situation& situation, const std::vector<OfflineRow>& machines,
                    ProblemRegistry& registry) {
    if (machines.empty()) return;
    std::map<std::string_view, bool> responding;
    if (situation.routes != nullptr) {
        for (const RouteRow& route : situation.routes->routes) {
            for (const UpstreamRow& each : route.upstreams) {
                if (!each.is_machine_silent) continue;
                // One port that has timed out shows that the others are just not probed yet.
                const bool is_up = !is_failing_state(each.state) ||
                                   each.reason.starts_with(service::reason::node_missing);
                bool& all_are_up = responding.try_emplace(each.member_name, true).first->second;
                all_are_up = all_are_up && is_up;
            }
        }
    }
    for (const OfflineRow& machine : machines) {
        if (machine.is_replaced) continue;
        registry.report(responding[machine.name] ? node_stopped_problem(machine.name)
                                                 : machine_offline_problem(machine.name),
                        machine.since);
    }
}

/// Merges many offline machines into one problem, except those that explain the state of a site.
void collapse_offline(std::vector<ReportedProblem>& all) {
    const auto is_merged = [](const ReportedProblem& each) {
        return each.problem.is(problems::machine_offline) && each.sites.empty();
    };
    std::vector<std::string> names;
    for (const ReportedProblem& each : all) {
        if (is_merged(each)) names.push_back(each.problem.subject);
    }
    if (names.size() <= offline_listed_max) return;
    const auto first = std::ranges::find_if(all, is_merged);
    const std::string listed = shortened_list(names, offline_listed_max);
    first->since.reset();
    first->problem = {&problems::machine_offline, listed,
                      fmt::format("{} machines are offline: {}.", names.size(), listed),
                      "Run `scrimplb members` to list them. They are forgotten after three days, "
                      "or when you run `scrimplb force-leave NAME`."};
    all.erase(std::remove_if(first + 1, all.end(), is_merged), all.end());
}

void report_proxy(const Situation& situation, ProblemRegistry& registry) {
    if (situation.proxy_failure) registry.report(*situation.proxy_failure);
    if (situation.rollout == nullptr) return;
    if (situation.rollout->unheard && !situation.proxy_failure) {
        registry.report(silent_proxy_problem(situation.proxy));
    }
    for (const Problem& each : rollout_problems(situation.proxy, *situation.rollout)) {
        registry.report(each);
    }
}

/// Reports the rejections that no site shows: those of whole announcements, and those of
/// applications that this balancer cannot read.
void report_refusals(const RoutesView& routes, ProblemRegistry& registry) {
    std::set<std::pair<std::string_view, std::string_view>> announced;
    for (const RouteRow& route : routes.routes) {
        for (const UpstreamRow& upstream : route.upstreams) {
            announced.emplace(upstream.member_name, route.application);
        }
    }
    for (const service::Refusal& refusal : routes.refusals) {
        if (announced.contains({refusal.member_name, refusal.application})) continue;
        registry.report(refusal_problem(refusal));
    }
}

}  // namespace

Judgement judge(const Situation& situation) {
    Judgement judgement{.offline = situation.offline};
    const Problem isolation = isolation_problem(situation);
    if (situation.routes != nullptr) {
        judgement.sites = judge_routed_sites(situation);
        mark_replaced(*situation.routes, judgement.offline);
    } else {
        judgement.sites = judge_own_sites(situation, isolation);
    }
    add_ports_to_equal_names(judgement.sites);
    mark_broken_folders(situation, judgement.sites);
    apply_barriers(situation.barriers, judgement.sites);
    judge_logins(situation.open_logins, judgement.sites);
    const std::vector<Problem> undelivered = delivery_problems(situation);

    ProblemRegistry registry;
    registry.report(isolation);
    report_offline(situation, judgement.offline, registry);
    if (situation.tunnel != nullptr) {
        for (const Problem& each : tunnel_problems(*situation.tunnel)) registry.report(each);
    }
    report_proxy(situation, registry);
    for (const Problem& each : undelivered) registry.report(each);
    if (situation.routes != nullptr) report_refusals(*situation.routes, registry);
    for (const Problem& each : situation.reported) registry.report(each);
    if (!undelivered.empty()) {
        mark_undelivered(situation, registry.root_cause(undelivered.front()), judgement.sites);
    }
    for (const Site* const site : by_urgency(judgement.sites)) registry.report_site(*site);
    for (const Site& site : judgement.sites) {
        // A more urgent problem of the site must not hide that of its standby.
        if (site.standby.problem != site.problem) registry.report(site.standby.problem);
    }
    judgement.problems = std::move(registry).take();
    collapse_offline(judgement.problems);
    return judgement;
}

std::vector<std::string> warnings_of(const Judgement& judgement) {
    std::vector<std::string> warnings;
    std::size_t count = 0;
    for (const ReportedProblem& each : judgement.problems) {
        if (each.degrades() && count++ < warnings_max) warnings.push_back(each.summary());
    }
    if (count > warnings_max) {
        warnings.push_back(fmt::format("Run `scrimplb status` to see {}.",
                                       counted(count - warnings_max, "more problem")));
    }
    return warnings;
}

std::string headline_of(const Judgement& judgement) {
    std::string line = "no site is announced yet";
    if (!judgement.sites.empty()) {
        const SiteCounts counts = counts_of(judgement.sites);
        const std::size_t served = counts.up + counts.degraded;
        line = std::to_string(served) + " of " +
               counted(served + counts.down + counts.planned, "site") + " up";
        if (counts.degraded > 0) {
            line += ", " + std::to_string(counts.degraded) + " of them degraded";
        }
        if (counts.planned > 0) line += ", " + std::to_string(counts.planned) + " in maintenance";
    }
    if (judgement.offline.empty()) return line;
    const bool are_replaced = std::ranges::all_of(judgement.offline, &OfflineRow::is_replaced);
    return line + "; " + counted(judgement.offline.size(), "machine") +
           (are_replaced ? " offline and replaced" : " offline");
}

}  // namespace scrimp::admin

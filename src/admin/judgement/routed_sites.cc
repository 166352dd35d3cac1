#include "admin/judgement/routed_sites.h"

#include <algorithm>
#include <map>
#include <numeric>
#include <optional>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "admin/judgement/cache_notes.h"
#include "admin/judgement/cluster_problems.h"
#include "admin/judgement/logins.h"
#include "admin/judgement/own_sites.h"
#include "admin/judgement/proxy_problems.h"
#include "admin/judgement/site_problems.h"
#include "admin/judgement/standby.h"
#include "admin/judgement/typed_domain.h"
#include "admin/judgement/unready_containers.h"
#include "admin/judgement/visitors.h"
#include "problems/certificate_kinds.h"
#include "problems/cluster_kinds.h"
#include "problems/node_kinds.h"
#include "problems/site_kinds.h"

namespace scrimp::admin {
namespace {

using service::Availability;
using service::SiteCause;
using service::SiteTraffic;

/// A container that fails only its HEALTHCHECK still responds to requests.
bool is_served_anyway(const UpstreamRow& upstream) {
    return upstream.in_rotation && fails_only_container_check(upstream.state, upstream.reason);
}

bool responds(const UpstreamRow& upstream) {
    return !upstream.is_reserve && (is_served_anyway(upstream) || upstream.evidence.has_pages() ||
                                    (upstream.in_rotation && !is_failing_state(upstream.state)));
}

/// Gives the site its state, with the root problem of the route's verdict.
void set_root_problem(Site& site, SiteState state, const Situation& situation,
                      const RouteRow& route) {
    const auto& [traffic, cause, index, failing] = route.verdict;
    if (cause == SiteCause::None) return site.set(state, vacant_problem({.route = route}, false));
    const UpstreamRow& upstream = route.upstreams.at(index);
    if (upstream.refusal && cause == SiteCause::Refused)
        return site.set(state, refusal_problem(*upstream.refusal));
    if (cause == SiteCause::HeldBack)
        return site.set(state, held_back_problem(site.application, upstream), upstream.since);
    Problem problem = upstream_problem(site.application, upstream);
    if (cause == SiteCause::Failing && upstream.is_tunnelled && situation.tunnel != nullptr &&
        situation.tunnel->problem.is(problems::tunnel_down))
        problem = situation.tunnel->problem;
    const bool is_drained_too_long =
        traffic == SiteTraffic::None && upstream.state == Availability::Draining &&
        situation.now - upstream.since.value_or(situation.now) >= deployment_seconds;
    if (is_drained_too_long) problem = drained_problem(site.application, upstream.member_name);
    site.set(state, std::move(problem), upstream.since);
    site.is_planned = cause == SiteCause::TakenOut && !is_drained_too_long;
    if (cause == SiteCause::Failing && failing > 1)
        site.context = fmt::format("{} of its backends are failing.", failing);
}

/// Prefers the problem that the certificates' own subsystem reports, which knows about renewals.
Problem expired_certificate_problem(const Situation& situation, const RouteRow& route) {
    for (const Problem& each : situation.reported) {
        const bool is_ours = each.subject == route.certified_name ||
                             std::ranges::count(route.domains, each.subject) > 0;
        if (each.is(problems::certificate_expired) && is_ours) return each;
    }
    const std::string& domain = route.domains.empty() ? route.application : route.domains.front();
    return {&problems::certificate_expired, domain,
            fmt::format("The certificate for {} has expired, so browsers reject it.",
                        typed_domain(domain)),
            route.certificate_gap ? route.certificate_gap.text()
                                  : "Renew it. The log of your ACME client shows why that failed."};
}

/// Prefers the balancer's own report, which names all sites that the loss has closed.
Problem reported_loss_of_guards(const Situation& situation) {
    const auto found =
        std::ranges::find(situation.reported, &problems::guards_lost, &Problem::kind);
    return found == situation.reported.end() ? lost_guards_problem({}, false) : *found;
}

/// Prefers a report that names the option or the backends.
Problem guard_conflict_problem(const Situation& situation, const RouteRow& route) {
    for (const Problem& each : situation.reported) {
        std::string_view site = each.subject;
        if (const auto end = site.find("://"); end != std::string_view::npos)
            site.remove_prefix(end + 3);
        const std::string_view domain = site.substr(0, site.find_first_of(":/"));
        if (each.is(problems::option_conflict) && std::ranges::count(route.domains, domain) > 0)
            return each;
    }
    for (const UpstreamRow& each : route.upstreams) {
        if (each.refusal) return refusal_problem(*each.refusal);
    }
    return {&problems::guards_differ, route.application,
            fmt::format("No client can pass all access rules of {}.", route.application),
            "Set the same access rules on every backend of the site."};
}

/// Returns the problem of a crash loop, which lasts while the application is briefly healthy.
Problem unstable_problem(const RouteRow& route) {
    const auto found = std::ranges::find_if(route.upstreams, [](const UpstreamRow& each) {
        return each.in_rotation && each.is_damped;
    });
    if (found == route.upstreams.end()) return {};
    return {&problems::app_unstable, route.application,
            fmt::format("{} on {} has failed several times within minutes.", route.application,
                        found->member_name),
            "Check the application's log."};
}

/// Judges a route that has traffic. The most serious problem counts.
void judge_served(Site& site, const Situation& situation, const RouteRow& route) {
    using enum SiteState;
    const SiteCause cause = route.verdict.cause;
    const bool has_fault = cause == SiteCause::Failing;
    const auto fails_alone = [](const UpstreamRow& upstream) {
        return upstream.in_rotation && word_of(upstream) == upstream_fails;
    };
    const VisitorVerdict verdict = judge_visitors(route);
    site.has_visitors = verdict == VisitorVerdict::Pages;
    const bool has_pages = site.has_visitors || verdict == VisitorVerdict::VisitPage;
    const Problem visit = visit_problem(route);
    const bool has_failures =
        !expects_errors(route) &&
        (fails_often(route.traffic) || std::ranges::any_of(route.upstreams, fails_alone));
    // A failover explains the faults of the primary. A standby that is down is less urgent.
    const bool reports_standby =
        site.standby.problem.is(problems::standby_active) ||
        site.standby.problem.is(problems::failback_needed) ||
        (site.standby.problem && cause > SiteCause::Starting && !has_failures && !visit);
    const bool is_answered =
        route.verdict.traffic == SiteTraffic::Healthy ||
        (std::ranges::any_of(route.upstreams, is_served_anyway) && !fails_now(route.traffic));
    if (!is_answered && has_fault && !has_pages) {
        set_root_problem(site, Down, situation, route);
    } else if (route.certified_until && *route.certified_until <= situation.now) {
        site.set(Down, expired_certificate_problem(situation, route), route.certified_until);
    } else if (verdict == VisitorVerdict::Errors) {
        site.set(Down, requests_problem(situation, route, true));
    } else if (verdict == VisitorVerdict::VisitFails) {
        site.set(Down, visit);
    } else if (!is_answered && has_fault) {
        const UpstreamRow& fault = route.upstreams.at(route.verdict.upstream);
        site.set_served_anyway(upstream_problem(route.application, fault), fault.since);
    } else if (visit && !reports_standby &&
               std::ranges::count_if(route.upstreams, &UpstreamRow::in_rotation) == 1) {
        site.set_served_anyway(visit);
    } else if (reports_standby) {
        site.set(Degraded, site.standby.problem);
    } else if (has_fault || (cause < SiteCause::TakenOut && !has_failures && !visit)) {
        set_root_problem(site, Degraded, situation, route);
    } else if (has_failures) {
        site.set(Degraded, requests_problem(situation, route, false));
    } else if (visit) {
        site.set(Degraded, visit);
    } else if (Problem unstable = unstable_problem(route)) {
        site.set(Degraded, std::move(unstable));
    } else if (route.certificate_fault) {
        site.set(Degraded, route.certificate_fault);
    } else if (cause == SiteCause::TakenOut) {
        set_root_problem(site, Up, situation, route);
    } else {
        // The site stays up: a proxy in front or a program of its own may accept the certificate.
        site.set(Up, route.certificate_gap);
    }
}

/// A site that is down mentions copies only if one was served during the outage.
void describe_cache(Site& site, std::int64_t now) {
    if (!site.has_cache || !site.traffic) return;
    if (site.state != SiteState::Down) {
        site.cache_note = uncached_note("Almost nothing is cached", site.traffic->uncached_reason,
                                        site.application);
        return;
    }
    const auto outage =
        site.since ? std::chrono::seconds{now - *site.since} : std::chrono::minutes{1};
    if (site.traffic->since_copy && *site.traffic->since_copy <= outage)
        site.context = join_sentences(site.context, "Visitors receive cached copies of its pages.");
}

/// `left_out` is null unless the proxy has rejected the route.
Site judge_route(const Situation& situation, const RouteRow& route, const LeftOutRow* left_out) {
    Site site = site_of(route);
    site.serving = static_cast<std::size_t>(std::ranges::count_if(route.upstreams, responds));
    site.standby = judge_standby(route);
    const RolloutStatus* const rollout = situation.rollout;
    if (route.verdict.traffic == SiteTraffic::None) {
        set_root_problem(site, SiteState::Down, situation, route);
        describe_cache(site, situation.now);
    } else if (left_out != nullptr) {
        site.set(SiteState::Down, left_out_problem(*left_out, situation.proxy));
    } else if (rollout != nullptr && rollout->unheard) {
        site.set(SiteState::Down,
                 situation.proxy_failure.value_or(silent_proxy_problem(situation.proxy)));
    } else if (rollout != nullptr && !route.is_in_proxy) {
        site.set(SiteState::Down, unserved_problem(situation.proxy, *rollout));
    } else if (route.has_lost_guards) {
        site.set(SiteState::Down, reported_loss_of_guards(situation));
    } else if (route.has_guard_conflict) {
        site.set(SiteState::Down, guard_conflict_problem(situation, route));
    } else {
        judge_served(site, situation, route);
        if (!site.problem.is(problems::certificate_expired)) describe_cache(site, situation.now);
    }
    // The site is down only because it must not fail back.
    if (site.state == SiteState::Down && !site.is_planned && !site.standby.is_healthy &&
        site.standby.problem.is(problems::failback_needed))
        site.problem = site.standby.problem;
    return site;
}

Site judge_vacant(const Situation& situation, const VacantRow& row) {
    Site site = site_of(row.route);
    const bool is_offline =
        std::ranges::count(situation.offline, row.last_backend, &OfflineRow::name) > 0;
    site.set(SiteState::Down, vacant_problem(row, is_offline), row.since);
    site.is_planned = row.maintenance.has_value();
    describe_cache(site, situation.now);
    return site;
}

/// Marks the sites of this balancer's own machine that fail on another balancer.
void judge_elsewhere(const Situation& situation, std::vector<Site>& sites) {
    std::map<std::string_view, const FaultRow*> faults;
    for (const FaultRow& each : situation.own_faults) faults.emplace(each.application, &each);
    for (Site& site : sites) {
        const auto found = faults.find(site.application);
        if (found == faults.end() || site.state != SiteState::Up) continue;
        const FaultRow& fault = *found->second;
        site.set(SiteState::Degraded, reported_problem(fault, {.application = site.application,
                                                               .port = fault.application_port}));
    }
}

/// Marks the sites whose places other applications have. Their problem goes to the site that stays.
void mark_rivals(const RoutesView& routes, std::vector<Site>& sites) {
    std::vector<std::size_t> order(sites.size());
    std::iota(order.begin(), order.end(), std::size_t{0});
    const auto row_of = [&routes](std::size_t at) -> const RouteRow& {
        return at < routes.routes.size() ? routes.routes[at]
                                         : routes.vacant[at - routes.routes.size()].route;
    };
    // Those with traffic, then those that would have it if a backend were in service.
    const auto rank = [&](std::size_t at) {
        const service::SiteVerdict& verdict = row_of(at).verdict;
        if (verdict.traffic != SiteTraffic::None) return 0;
        return verdict.cause == SiteCause::Refused || verdict.cause == SiteCause::HeldBack ? 2 : 1;
    };
    if (std::ranges::all_of(order, [&](std::size_t at) { return rank(at) == 0; })) return;
    std::ranges::stable_sort(order, {}, rank);
    std::map<std::string, Site*> holders;
    for (const std::size_t at : order) {
        Site& site = sites[at];
        Site* holder = nullptr;
        site.is_rival = rank(at) > 0;
        for (const std::string& place : places_of(row_of(at))) {
            const auto [known, is_new] = holders.emplace(place, &site);
            if (is_new) {
                site.is_rival = false;
            } else {
                holder = known->second;
            }
        }
        if (site.is_rival && !site.is_planned && holder != nullptr &&
            holder->state == SiteState::Up) {
            holder->set(SiteState::Degraded, site.problem, site.since);
        }
    }
}

}  // namespace

std::vector<Site> judge_routed_sites(const Situation& situation) {
    const RoutesView& routes = *situation.routes;
    std::map<std::pair<std::string_view, std::uint16_t>, const LeftOutRow*> left_out;
    if (situation.rollout != nullptr) {
        for (const LeftOutRow& row : situation.rollout->left_out)
            left_out.try_emplace({row.application, row.listen_port}, &row);
    }
    std::vector<Site> sites;
    sites.reserve(routes.routes.size() + routes.vacant.size());
    for (const RouteRow& route : routes.routes) {
        const auto out = left_out.find({route.application, route.listen_port});
        sites.push_back(
            judge_route(situation, route, out == left_out.end() ? nullptr : out->second));
    }
    for (const VacantRow& row : routes.vacant) sites.push_back(judge_vacant(situation, row));
    judge_login_services(routes.routes, sites);
    judge_elsewhere(situation, sites);
    mark_rivals(routes, sites);
    keep_traffic_once(sites);
    return sites;
}

std::string_view word_of(const UpstreamRow& upstream) {
    const bool fails = upstream.state == Availability::Healthy && fails_now(upstream.traffic) &&
                       !upstream.evidence.speaks_only_websocket;
    return fails ? upstream_fails : service::name_of(upstream.state);
}

}  // namespace scrimp::admin

#include "admin/judgement/routed_sites.h"

#include <algorithm>
#include <map>
#include <numeric>
#include <optional>
#include <string>
#include <tuple>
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
#include "problems/site_kinds.h"

namespace scrimp::admin {
namespace {

using service::Availability;

/// The upstreams of a route by what they mean for it; each refers to the first of its kind.
/// Those in reserve are left to judge_standby().
struct Pool {
    std::size_t reserves = 0;
    std::size_t in_rotation = 0;
    std::size_t answering = 0;  ///< Those in rotation that respond to requests.
    std::size_t planned = 0;
    std::size_t faults = 0;
    bool is_served_well = false;    ///< A healthy upstream gets traffic.
    bool is_served_anyway = false;  ///< A container that fails only its HEALTHCHECK gets traffic.
    const UpstreamRow* fault = nullptr;
    const UpstreamRow* initial = nullptr;
    const UpstreamRow* held_back = nullptr;
    const UpstreamRow* out_as_planned = nullptr;

    explicit Pool(const RouteRow& route) {
        const bool is_served = std::ranges::any_of(route.upstreams, &UpstreamRow::in_rotation);
        for (const UpstreamRow& upstream : route.upstreams) {
            if (upstream.is_reserve) {
                ++reserves;
            } else if (!is_served || upstream.reason != service::reason::local) {
                add(upstream);  // Each balancer may have an instance for itself.
            }
        }
    }

    void add(const UpstreamRow& upstream) {
        const auto keep = [&upstream](const UpstreamRow*& first) {
            if (first == nullptr) first = &upstream;
        };
        in_rotation += upstream.in_rotation ? 1U : 0U;
        const bool responds_anyway =
            upstream.in_rotation && fails_only_container_check(upstream.state, upstream.reason);
        is_served_anyway = is_served_anyway || responds_anyway;
        const bool responds = responds_anyway || upstream.evidence.has_pages() ||
                              (upstream.in_rotation && !is_failing_state(upstream.state));
        answering += responds ? 1U : 0U;
        if (is_planned_state(upstream.state)) {
            ++planned;
            keep(out_as_planned);
        } else if (is_failing_state(upstream.state)) {
            ++faults;
            keep(fault);
        } else if (upstream.state == Availability::Initial) {
            keep(initial);
        } else if (upstream.in_rotation) {
            is_served_well = true;
        } else {
            keep(held_back);
        }
    }
};

/// Identifies a site.
using NameOnPort = std::pair<std::string_view, std::uint16_t>;

/// Finds refusals and applications that are left out. With thousands of routes, a search through
/// the rows for each would delay gossip.
class Index {
  public:
    explicit Index(const Situation& situation) {
        if (situation.routes != nullptr) {
            for (const RefusalRow& row : situation.routes->refusals) {
                refusals_.emplace(
                    std::pair(std::string_view(row.member_name), std::string_view(row.application)),
                    &row);
            }
        }
        if (situation.rollout == nullptr) return;
        for (const LeftOutRow& row : situation.rollout->left_out) {
            left_out_.emplace(NameOnPort(row.application, row.listen_port), &row);
        }
    }

    /// The refusal of the application on the member, or of all that the member announces.
    [[nodiscard]] const RefusalRow* refusal(std::string_view member,
                                            std::string_view application) const {
        auto found = refusals_.find({member, application});
        if (found == refusals_.end()) found = refusals_.find({member, {}});
        return found == refusals_.end() ? nullptr : found->second;
    }
    [[nodiscard]] const RefusalRow* refusal(const RouteRow& route) const {
        for (const UpstreamRow& upstream : route.upstreams) {
            const RefusalRow* const found = refusal(upstream.member_name, route.application);
            if (found != nullptr) return found;
        }
        return nullptr;
    }
    [[nodiscard]] const LeftOutRow* left_out(const RouteRow& route) const {
        const auto found = left_out_.find({route.application, route.listen_port});
        return found == left_out_.end() ? nullptr : found->second;
    }

  private:
    std::map<std::pair<std::string_view, std::string_view>, const RefusalRow*> refusals_;
    std::map<NameOnPort, const LeftOutRow*> left_out_;
};

void set_upstream_fault(Site& site, SiteState state, const Situation& situation, const Pool& pool) {
    const UpstreamRow& upstream = *pool.fault;
    const bool is_tunnel_down = upstream.is_tunnelled && situation.tunnel != nullptr &&
                                situation.tunnel->problem.is(problems::tunnel_down);
    site.set(
        state,
        is_tunnel_down ? situation.tunnel->problem : upstream_problem(site.application, upstream),
        upstream.since);
    if (pool.faults > 1) site.context = fmt::format("{} of its backends are failing.", pool.faults);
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

/// Judges a route without any backend in rotation.
void judge_unserved(Site& site, const Situation& situation, const Index& index,
                    const RouteRow& route, const Pool& pool) {
    const std::string& name = route.application;
    if (pool.planned > 0 && pool.planned + pool.reserves == route.upstreams.size()) {
        const UpstreamRow& last = *std::ranges::max_element(route.upstreams, {}, [](auto& each) {
            return std::tuple(!each.is_reserve, each.state == Availability::Maintenance,
                              each.since);
        });
        const bool is_planned =
            last.state == Availability::Maintenance ||
            situation.now - last.since.value_or(situation.now) < deployment_seconds;
        site.set(
            SiteState::Down,
            is_planned ? upstream_problem(name, last) : drained_problem(name, last.member_name),
            last.since);
        site.is_planned = is_planned;
    } else if (pool.held_back != nullptr) {
        const RefusalRow* const refusal = index.refusal(route);
        if (refusal != nullptr) return site.set(SiteState::Down, refusal_problem(*refusal));
        site.set(SiteState::Down, held_back_problem(name, *pool.held_back), pool.held_back->since);
    } else if (pool.fault != nullptr) {
        set_upstream_fault(site, SiteState::Down, situation, pool);
    } else if (pool.initial != nullptr) {
        site.set(SiteState::Down, upstream_problem(name, *pool.initial), pool.initial->since);
    } else {
        site.set(SiteState::Down, vacant_problem({.route = route}, false));
    }
}

/// Judges a route that has traffic. The most serious problem counts.
void judge_served(Site& site, const Situation& situation, const Index& index, const RouteRow& route,
                  const Pool& pool) {
    using enum SiteState;
    const std::string& name = route.application;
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
    const bool is_starting = !pool.is_served_well && pool.initial != nullptr;
    // A failover explains the faults of the primary. A standby that is down is less urgent.
    const bool reports_standby =
        site.standby.problem.is(problems::standby_active) ||
        site.standby.problem.is(problems::failback_needed) ||
        (site.standby.problem && pool.fault == nullptr && !has_failures && !is_starting && !visit);
    const bool is_answered =
        pool.is_served_well || (pool.is_served_anyway && !fails_now(route.traffic));
    if (!is_answered && pool.fault != nullptr && !has_pages) {
        set_upstream_fault(site, Down, situation, pool);
    } else if (route.certified_until && *route.certified_until <= situation.now) {
        site.set(Down, expired_certificate_problem(situation, route), route.certified_until);
    } else if (verdict == VisitorVerdict::Errors) {
        site.set(Down, requests_problem(situation, route, true));
    } else if (verdict == VisitorVerdict::VisitFails) {
        site.set(Down, visit);
    } else if (!is_answered && pool.fault != nullptr) {
        site.set_served_anyway(upstream_problem(name, *pool.fault), pool.fault->since);
    } else if (visit && pool.in_rotation == 1 && !reports_standby) {
        site.set_served_anyway(visit);
    } else if (reports_standby) {
        site.set(Degraded, site.standby.problem);
    } else if (pool.fault != nullptr) {
        set_upstream_fault(site, Degraded, situation, pool);
    } else if (has_failures) {
        site.set(Degraded, requests_problem(situation, route, false));
    } else if (visit) {
        site.set(Degraded, visit);
    } else if (is_starting) {
        site.set(Degraded, upstream_problem(name, *pool.initial), pool.initial->since);
    } else if (const RefusalRow* const refusal = index.refusal(route)) {
        site.set(Degraded, refusal_problem(*refusal));
    } else if (pool.held_back != nullptr) {
        site.set(Degraded, held_back_problem(name, *pool.held_back), pool.held_back->since);
    } else if (route.certificate_fault) {
        site.set(Degraded, route.certificate_fault);
    } else if (pool.out_as_planned != nullptr) {
        site.set(Up, upstream_problem(name, *pool.out_as_planned), pool.out_as_planned->since);
        site.is_planned = true;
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

Site judge_route(const Situation& situation, const Index& index, const RouteRow& route) {
    Site site = site_of(route);
    const Pool pool(route);
    site.serving = pool.answering;
    site.standby = judge_standby(route);
    const RolloutStatus* const rollout = situation.rollout;
    if (pool.in_rotation == 0) {
        judge_unserved(site, situation, index, route, pool);
        describe_cache(site, situation.now);
    } else if (const LeftOutRow* const out = index.left_out(route)) {
        site.set(SiteState::Down, left_out_problem(*out, situation.proxy));
    } else if (rollout != nullptr && rollout->unheard) {
        site.set(SiteState::Down,
                 situation.proxy_failure.value_or(silent_proxy_problem(situation.proxy)));
    } else if (rollout != nullptr && !route.is_in_proxy) {
        site.set(SiteState::Down, unserved_problem(situation.proxy, *rollout));
    } else {
        judge_served(site, situation, index, route, pool);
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
        const Pool pool(row_of(at));
        return pool.in_rotation > 0 ? 0 : pool.held_back == nullptr ? 1 : 2;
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
    const Index index(situation);
    std::vector<Site> sites;
    sites.reserve(routes.routes.size() + routes.vacant.size());
    for (const RouteRow& route : routes.routes)
        sites.push_back(judge_route(situation, index, route));
    for (const VacantRow& row : routes.vacant) sites.push_back(judge_vacant(situation, row));
    judge_login_services(routes.routes, sites);
    judge_elsewhere(situation, sites);
    mark_rivals(routes, sites);
    return sites;
}

std::string_view word_of(const UpstreamRow& upstream) {
    const bool fails = upstream.state == Availability::Healthy && fails_now(upstream.traffic) &&
                       !upstream.evidence.speaks_only_websocket;
    return fails ? upstream_fails : service::name_of(upstream.state);
}

}  // namespace scrimp::admin

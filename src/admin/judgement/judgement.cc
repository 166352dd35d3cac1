#include "admin/judgement/judgement.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <iterator>
#include <map>
#include <numeric>
#include <ranges>
#include <set>
#include <system_error>
#include <utility>

#include "admin/judgement/logins.h"
#include "admin/judgement/typed_domain.h"
#include "admin/judgement/words.h"
#include "service/routing/places.h"
#include "text/text_format.h"

namespace scrimp::admin {
namespace {

using service::Availability;

/// Sites, machines and refusals named in warnings_of(); `scrimplb status` lists all sites.
constexpr std::size_t named_max = 5;

/// Fewer errors in a minute may be those of a single page.
constexpr std::uint32_t errors_min = 5;
/// A sample may have none of the successes among so many requests in a minute. It has all errors.
constexpr double requests_min_of_sample = 300;
constexpr double all_share = 0.9;
constexpr double many_share = 0.2;

/// The share of requests that failed in the last minute; 0 with few errors or without figures.
double failing_share(const std::optional<proxy::TrafficFigures>& traffic) {
    if (!traffic) return 0;
    const double requests = traffic->per_second * 60;
    const double errors = requests * traffic->error_share;
    if (traffic->errors < errors_min || errors < errors_min) return 0;
    return traffic->is_sample ? errors / std::max(requests, requests_min_of_sample)
                              : traffic->error_share;
}

/// Whether nearly all requests of the last minute failed, and still do.
bool fails_now(const std::optional<proxy::TrafficFigures>& traffic) {
    return failing_share(traffic) >= all_share && !traffic->ended_well;
}

/// A site of which all requests fail, or many. The upstream with the most errors is named.
Notice failing_notice(const Situation& situation, const RouteRow& route, bool all) {
    if (const auto& limit = situation.reached_limit) return {limit->cause, limit->fix};
    const auto errors_of = [](const UpstreamRow& upstream) {
        return upstream.traffic ? upstream.traffic->per_second * upstream.traffic->error_share : 0;
    };
    const auto worst = std::ranges::max_element(route.upstreams, {}, errors_of);
    const bool is_known = worst != route.upstreams.end() && errors_of(*worst) > 0;
    const std::string where = is_known ? " on " + worst->member_name : "";
    return {(all ? "its requests fail" : "many of its requests fail") + where +
                ": clients get a status of 5xx",
            "look at the log of " + route.application + where};
}

bool is_planned_state(Availability state) {
    return state == Availability::Draining || state == Availability::Maintenance;
}

bool is_fault(Availability state) {
    return state == Availability::Unhealthy || state == Availability::Unavailable;
}

std::string proxy_name(const Situation& situation) {
    return situation.proxy.empty() ? "the proxy" : situation.proxy;
}

/// "shop.example/admin and 2 more": the first place, in which people know the site.
std::string name_of_site(const std::string& application, std::uint16_t port,
                         const std::vector<std::string>& domains,
                         const std::vector<std::string>& paths) {
    if (domains.empty()) return application + " on port " + std::to_string(port);
    std::string name = typed_domain(domains.front());
    if (!paths.empty() && paths.front() != "/") name += paths.front();
    const std::size_t places = domains.size() * std::max<std::size_t>(paths.size(), 1);
    return places == 1 ? name : name + " and " + std::to_string(places - 1) + " more";
}

/// "shop.example:443/admin" for each place. TCP and UDP have their whole port.
std::vector<std::string> places_of(const RouteRow& route) {
    const std::string port = ":" + std::to_string(route.listen_port);
    if (route.protocol == "tcp" || route.protocol == "udp") return {route.protocol + port};
    std::vector<std::string> places;
    for (const std::string& domain : route.domains) {
        if (route.paths.empty()) places.push_back(domain + port);
        for (const std::string& path : route.paths) {
            places.push_back(domain + port + std::string(service::without_slash(path)));
        }
    }
    if (places.empty()) places.push_back(route.application + port);
    return places;
}

Site site_of(const RouteRow& route) {
    return {.application = route.application,
            .listen_port = route.listen_port,
            .protocol = route.protocol,
            .domains = route.domains,
            .name = name_of_site(route.application, route.listen_port, route.domains, route.paths),
            .place = places_of(route).front(),
            .backends = route.upstreams.size(),
            .traffic = route.traffic,
            .guards = route.guards,
            .has_certificate_gap = static_cast<bool>(route.certificate_gap)};
}

void set(Site& site, SiteState state, Notice notice,
         std::optional<std::int64_t> since = std::nullopt, SiteCause cause = SiteCause::Other) {
    site.state = state;
    site.cause = cause;
    site.reason = std::move(notice.reason);
    site.remedy = std::move(notice.remedy);
    site.since = since;
}

/// The upstreams of a route by what they mean for it; each refers to the first of its kind.
struct Pool {
    std::size_t in_rotation = 0;
    std::size_t answering = 0;  ///< Those in rotation without a fault.
    std::size_t planned = 0;
    std::size_t faults = 0;
    bool is_served_well = false;  ///< A healthy upstream gets traffic.
    const UpstreamRow* fault = nullptr;
    const UpstreamRow* initial = nullptr;
    const UpstreamRow* held_back = nullptr;
    const UpstreamRow* out_as_planned = nullptr;

    explicit Pool(const RouteRow& route) {
        const bool is_served = std::ranges::any_of(route.upstreams, &UpstreamRow::in_rotation);
        for (const UpstreamRow& upstream : route.upstreams) {
            // Each balancer may have an instance for itself.
            if (!is_served || upstream.reason != service::reason::local) add(upstream);
        }
    }

    void add(const UpstreamRow& upstream) {
        const auto keep = [&upstream](const UpstreamRow*& first) {
            if (first == nullptr) first = &upstream;
        };
        in_rotation += upstream.in_rotation ? 1U : 0U;
        answering += upstream.in_rotation && !is_fault(upstream.state) ? 1U : 0U;
        if (is_planned_state(upstream.state)) {
            ++planned;
            keep(out_as_planned);
        } else if (is_fault(upstream.state)) {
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

Notice fault_of(const RouteRow& route, const Pool& pool) {
    Notice notice = upstream_fault(route.application, *pool.fault);
    if (pool.faults > 1) notice.reason += ", and " + counted(pool.faults - 1, "backend") + " more";
    return notice;
}

Notice held_back_notice(const UpstreamRow& upstream) {
    const std::string why =
        upstream.note.empty() ? "this balancer does not route to it" : upstream.note;
    return {upstream.member_name + " is healthy and gets no traffic: " + why,
            "see why: scrimplb explain " + upstream.member_name};
}

/// Judges a route without any backend in rotation.
void judge_unserved(Site& site, std::int64_t now, const Index& index, const RouteRow& route,
                    const Pool& pool) {
    if (pool.planned > 0 && pool.planned == route.upstreams.size()) {
        const UpstreamRow& last = *std::ranges::max_element(route.upstreams, {}, [](auto& each) {
            return std::pair(each.state == Availability::Maintenance, each.since);
        });
        site.is_planned = last.state == Availability::Maintenance ||
                          now - last.since.value_or(now) < deployment_seconds;
        const Notice forgotten{
            "all its backends are drained, so visitors get 503",
            "on " + last.member_name + ": scrimplb undrain " + route.application};
        return set(site, SiteState::Down,
                   site.is_planned ? planned_notice(route.application, last) : forgotten,
                   last.since);
    }
    if (pool.held_back != nullptr) {
        const RefusalRow* const refusal = index.refusal(route);
        return set(
            site, SiteState::Down,
            refusal == nullptr ? held_back_notice(*pool.held_back) : refusal_notice(*refusal),
            refusal == nullptr ? pool.held_back->since : std::nullopt);
    }
    if (pool.fault != nullptr) {
        return set(site, SiteState::Down, fault_of(route, pool), pool.fault->since);
    }
    if (pool.initial != nullptr) {
        return set(site, SiteState::Down, upstream_fault(route.application, *pool.initial),
                   pool.initial->since);
    }
    set(site, SiteState::Down,
        {"no backend serves it", "see why: scrimplb explain " + route.application});
}

/// Judges a route that has traffic. The most serious finding counts.
void judge_served(Site& site, const Situation& situation, const Index& index, const RouteRow& route,
                  const Pool& pool) {
    if (!pool.is_served_well && pool.fault != nullptr) {
        return set(site, SiteState::Down, fault_of(route, pool), pool.fault->since);
    }
    if (route.certified_until && *route.certified_until <= situation.now) {
        return set(
            site, SiteState::Down,
            {"its certificate has expired: clients refuse it",
             route.certificate_gap ? route.certificate_gap.text()
                                   : "renew it; the log of the ACME client says what failed"},
            route.certified_until, SiteCause::CertificateExpiry);
    }
    const double failing = failing_share(route.traffic);
    if (fails_now(route.traffic))
        return set(site, SiteState::Down, failing_notice(situation, route, true));
    if (pool.fault != nullptr) {
        return set(site, SiteState::Degraded, fault_of(route, pool), pool.fault->since);
    }
    if (failing >= many_share)
        return set(site, SiteState::Degraded, failing_notice(situation, route, false));
    for (const UpstreamRow& upstream : route.upstreams) {
        if (!upstream.in_rotation || word_of(upstream) != upstream_fails) continue;
        return set(site, SiteState::Degraded, failing_notice(situation, route, false));
    }
    if (!pool.is_served_well && pool.initial != nullptr) {
        return set(site, SiteState::Degraded, upstream_fault(route.application, *pool.initial),
                   pool.initial->since);
    }
    if (const RefusalRow* const refusal = index.refusal(route)) {
        return set(site, SiteState::Degraded, refusal_notice(*refusal));
    }
    if (pool.held_back != nullptr) {
        return set(site, SiteState::Degraded, held_back_notice(*pool.held_back),
                   pool.held_back->since);
    }
    if (route.certificate_fault) {
        return set(site, SiteState::Degraded,
                   {route.certificate_fault.cause, route.certificate_fault.fix}, {},
                   SiteCause::CertificateFault);
    }
    if (pool.out_as_planned != nullptr) {
        site.is_planned = true;
        return set(site, SiteState::Up, planned_notice(route.application, *pool.out_as_planned),
                   pool.out_as_planned->since);
    }
    // The site stays up: a proxy in front or a program of its own may accept the certificate.
    if (route.certificate_gap) {
        set(site, SiteState::Up, {route.certificate_gap.cause, route.certificate_gap.fix}, {},
            SiteCause::CertificateGap);
    }
}

Site judge_route(const Situation& situation, const Index& index, const RouteRow& route) {
    Site site = site_of(route);
    const Pool pool(route);
    if (pool.in_rotation == 0) {
        judge_unserved(site, situation.now, index, route, pool);
    } else if (const LeftOutRow* const out = index.left_out(route)) {
        set(site, SiteState::Down, left_out_notice(*out, proxy_name(situation)));
    } else if (situation.rollout != nullptr && situation.rollout->unheard) {
        const auto& limit = situation.reached_limit;
        set(site, SiteState::Down,
            limit ? Notice{limit->cause, limit->fix} : silent_proxy(situation.proxy));
    } else if (situation.rollout != nullptr && !route.is_in_proxy) {
        set(site, SiteState::Down, unserved_notice(proxy_name(situation), *situation.rollout));
    } else {
        judge_served(site, situation, index, route, pool);
    }
    if (site.state != SiteState::Down) site.serving = pool.answering;
    return site;
}

Site judge_vacant(const Situation& situation, const VacantRow& row) {
    Site site = site_of(row.route);
    site.is_planned = row.maintenance.has_value();
    const bool is_offline =
        std::ranges::count(situation.offline, row.last_backend, &OfflineRow::name) > 0;
    set(site, SiteState::Down, vacant_notice(row, is_offline), row.since);
    return site;
}

/// Marks the sites whose places other applications have. Their reason goes to the site that stays.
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
            is_new ? void(site.is_rival = false) : void(holder = known->second);
        }
        if (site.is_rival && !site.is_planned && holder->state == SiteState::Up) {
            holder->is_planned = false;
            set(*holder, SiteState::Degraded, {site.reason, site.remedy}, site.since);
        }
    }
}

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
            return !is_fault(each.state) && !offline.contains(each.member_name);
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

Site judge_own(const OwnApplication& own, const Situation& situation) {
    Site site{.application = own.name,
              .listen_port = own.listen_port,
              .protocol = own.protocol,
              .domains = own.domains,
              .name = name_of_site(own.name, own.listen_port, own.domains, {}),
              .since = own.since,
              .backends = 1,
              .serving = own.state == Availability::Healthy ? 1U : 0U,
              .guards = own.guards};
    const UpstreamRow here{.member_name = "this machine",
                           .endpoint = "port " + std::to_string(own.application_port),
                           .state = own.state,
                           .reason = own.reason};
    std::map<std::string_view, std::string_view> faults;
    for (const FaultRow& each : situation.own_faults) {
        if (each.application != own.name || each.application_port != own.application_port) continue;
        faults.emplace(each.node, each.fault);
    }
    const std::vector<RefusalRow>& refusals = situation.own_refusals;
    const auto refusal = std::ranges::find_if(refusals, [&own](const RefusalRow& each) {
        return each.application.empty() || each.application == own.name;
    });
    if (is_planned_state(own.state)) {
        site.is_planned = true;
        set(site, SiteState::Down, planned_notice(own.name, here), own.since);
    } else if (own.state != Availability::Healthy) {
        set(site, SiteState::Down, upstream_fault(own.name, here), own.since);
    } else if (!faults.empty()) {
        const auto& [balancer, fault] = *faults.begin();
        set(site, faults.size() < situation.balancers ? SiteState::Degraded : SiteState::Down,
            notice_of(std::string(balancer) + " reports: " + std::string(fault)));
    } else if (refusal != refusals.end()) {
        set(site, SiteState::Degraded, own_refusal_notice(*refusal));
    } else if (!own.hindrance.empty()) {
        set(site, SiteState::Degraded,
            {"its health check cannot run: " + own.hindrance,
             "see whether this machine lacks memory or processes"});
    }
    return site;
}

/// Marks this machine's sites while a balancer lacks its latest change. That may be the removal of
/// a site, so without any other the fault is a notice. `sites` begins with those of the routes.
void judge_delivery(const Situation& situation, Judgement& judgement) {
    if (situation.delivery_fault.empty()) return;
    const auto is_own = [&situation](std::size_t at) {
        if (situation.routes == nullptr) return true;
        const std::vector<RouteRow>& routes = situation.routes->routes;
        return at < routes.size() && std::ranges::count(routes[at].upstreams, situation.node_name,
                                                        &UpstreamRow::member_name) > 0;
    };
    bool is_shown = false;
    for (std::size_t at = 0; at < judgement.sites.size(); ++at) {
        Site& site = judgement.sites[at];
        if (!is_well(site) || !is_own(at)) continue;
        site.is_planned = false;
        set(site, SiteState::Degraded, notice_of(situation.delivery_fault));
        is_shown = true;
    }
    const RolloutStatus* const own = situation.rollout;
    const bool is_own_proxy =
        own != nullptr && (own->unheard || !own->failure.empty() || !own->pinned.empty());
    if (!is_shown && !is_own_proxy)
        judgement.notices.push_back(notice_of(situation.delivery_fault));
}

/// On a balancer: marks the sites of its own machine that fail on another balancer.
void judge_elsewhere(const Situation& situation, std::vector<Site>& sites) {
    std::map<std::string_view, const FaultRow*> faults;
    for (const FaultRow& each : situation.own_faults) faults.emplace(each.application, &each);
    for (Site& site : sites) {
        const auto found = faults.find(site.application);
        if (found == faults.end() || site.state != SiteState::Up) continue;
        site.is_planned = false;
        set(site, SiteState::Degraded,
            notice_of(found->second->node + " reports: " + found->second->fault));
    }
}

void judge_cluster(const Situation& situation, std::vector<Notice>& notices) {
    if (!situation.is_known) {
        notices.push_back(
            {"this node does not know its own address yet",
             "set advertise-address, or see what the resolver says: scrimplb doctor"});
    } else if (situation.alive <= 1 && !situation.may_be_alone) {
        const std::string& why = situation.alone_because;
        const bool is_balancer = situation.routes != nullptr;
        const bool is_new = is_balancer && situation.offline.empty() &&
                            situation.routes->routes.empty() && situation.routes->vacant.empty();
        const std::string what =
            is_new ? "no backend has joined yet" : "no other machine is reachable";
        Notice notice = notice_of(why.empty() ? what : what + ": " + why);
        if (notice.remedy.empty()) {
            notice.remedy = is_new && why.empty() ? "start one with this balancer as its seed"
                                                  : "see why: scrimplb doctor";
        }
        notices.push_back(std::move(notice));
    }
}

void judge_rollout(const Situation& situation, std::vector<Notice>& notices) {
    const RolloutStatus& rollout = *situation.rollout;
    const bool is_told_by_sites = situation.routes != nullptr && !situation.routes->routes.empty();
    if (rollout.unheard && !is_told_by_sites && !situation.reached_limit)
        notices.push_back(silent_proxy(situation.proxy));
    if (!rollout.failure.empty()) {
        // The failure may be the output of the proxy, which has only the system's text for errno.
        const bool is_full =
            rollout.failure.find(std::generic_category().message(ENOSPC)) != std::string::npos;
        notices.push_back({rollout.failure + ", so " + proxy_name(situation) +
                               " does not serve the latest change",
                           is_full ? "free some space on that disk"
                                   : "correct that; the change is retried automatically"});
    }
    if (!rollout.pinned.empty()) {
        notices.push_back(
            {"the configuration is pinned to generation " + rollout.pinned + ", and changes wait",
             "follow the backends again: scrimplb config unpin"});
    }
}

/// Adds the refusals that no site tells: of whole announcements, and of applications that this
/// balancer cannot read.
void judge_refusals(const RoutesView& routes, std::vector<Notice>& notices) {
    std::set<std::pair<std::string_view, std::string_view>> announced;
    for (const RouteRow& route : routes.routes) {
        for (const UpstreamRow& upstream : route.upstreams) {
            announced.emplace(upstream.member_name, route.application);
        }
    }
    std::size_t count = 0;
    for (const RefusalRow& refusal : routes.refusals) {
        if (announced.contains({refusal.member_name, refusal.application})) continue;
        if (count++ < named_max) notices.push_back(refusal_notice(refusal));
    }
    if (count <= named_max) return;
    notices.push_back({counted(count - named_max, "further announcement") + " refused",
                       "see which: scrimplb routes"});
}

}  // namespace

std::string_view name_of(SiteState state) {
    constexpr std::array<std::string_view, 3> names{"up", "degraded", "down"};
    return names[static_cast<std::size_t>(state)];
}

bool is_well(const Site& site) {
    return site.state == SiteState::Up || site.is_planned;
}

std::string_view word_of(const Site& site) {
    return site.is_planned && site.state == SiteState::Down ? "maintenance" : name_of(site.state);
}

SiteCounts counts_of(const std::vector<Site>& sites) {
    SiteCounts counts;
    for (const Site& site : sites) {
        if (site.is_rival) continue;
        if (site.state == SiteState::Up) {
            ++counts.up;
        } else if (site.is_planned) {
            ++counts.planned;
        } else {
            ++(site.state == SiteState::Degraded ? counts.degraded : counts.down);
        }
    }
    return counts;
}

std::string_view word_of(const UpstreamRow& upstream) {
    const bool fails = upstream.state == Availability::Healthy && fails_now(upstream.traffic);
    return fails ? upstream_fails : service::name_of(upstream.state);
}

Judgement judge(const Situation& situation) {
    Judgement judgement{.offline = situation.offline};
    judge_cluster(situation, judgement.notices);
    if (situation.routes != nullptr) {
        const Index index(situation);
        for (const RouteRow& route : situation.routes->routes) {
            judgement.sites.push_back(judge_route(situation, index, route));
        }
        for (const VacantRow& row : situation.routes->vacant) {
            judgement.sites.push_back(judge_vacant(situation, row));
        }
        judge_login_services(situation.routes->routes, judgement.sites);
        judge_elsewhere(situation, judgement.sites);
        mark_rivals(*situation.routes, judgement.sites);
        mark_replaced(*situation.routes, judgement.offline);
    }
    for (const OwnApplication& own : situation.own) {
        judgement.sites.push_back(judge_own(own, situation));
    }
    judge_delivery(situation, judgement);
    if (const auto& limit = situation.reached_limit;
        limit && std::ranges::count(judgement.sites, limit->cause, &Site::reason) == 0)
        judgement.notices.push_back({limit->cause, limit->fix});
    if (situation.rollout != nullptr) judge_rollout(situation, judgement.notices);
    if (situation.routes != nullptr) {
        judge_refusals(*situation.routes, judgement.notices);
    }
    for (const std::string& fault : situation.faults) judgement.notices.push_back({fault, ""});
    return judgement;
}

std::vector<std::string> warnings_of(const Judgement& judgement) {
    std::vector<std::string> warnings;
    std::size_t unwell = 0;
    for (const Site* const site : by_urgency(judgement.sites)) {
        if (is_well(*site) || unwell++ >= named_max) continue;
        warnings.push_back(notice_text(
            {site->name + " is " + std::string(name_of(site->state)) + ": " + site->reason,
             site->remedy}));
    }
    if (unwell > named_max) {
        warnings.push_back(counted(unwell - named_max, "further site") +
                           " not up; see which: scrimplb status");
    }
    std::size_t missed = 0;
    for (const OfflineRow& machine : judgement.offline) {
        if (machine.is_replaced || missed++ >= named_max) continue;
        warnings.push_back(notice_text(offline_notice(machine.name)));
    }
    if (missed > named_max) {
        warnings.push_back(counted(missed - named_max, "further machine") +
                           " offline; see which: scrimplb members");
    }
    for (const Notice& notice : judgement.notices) {
        warnings.push_back(notice_text(notice));
    }
    return warnings;
}

std::size_t warnings_about_sites(std::size_t unwell) {
    return std::min(unwell, named_max + 1);
}

int urgency_of(const Site& site) {
    if (site.state == SiteState::Up) return 3;
    if (site.is_planned) return 2;
    return site.state == SiteState::Degraded ? 1 : 0;
}

std::vector<const Site*> by_urgency(const std::vector<Site>& sites) {
    std::vector<const Site*> ordered;
    ordered.reserve(sites.size());
    for (const Site& site : sites) {
        if (!site.is_rival) ordered.push_back(&site);
    }
    std::ranges::stable_sort(ordered, {}, [](const Site* site) { return urgency_of(*site); });
    return ordered;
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

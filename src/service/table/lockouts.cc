#include "service/table/lockouts.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <string_view>

#include "base/strings.h"
#include "service/application/access_control.h"
#include "service/application/option_rows.h"
#include "service/table/guard_record.h"
#include "service/table/lan.h"
#include "service/table/route_samples.h"

namespace scrimp::service {
namespace {

using GuardsBySite = std::map<SiteKey, SharedOptions>;

/// One site of one table, as the receiver of a URL.
struct ReceivingSite {
    SiteKey key;
    const RouteMatcher* matcher = nullptr;
    SharedOptions guard;
    bool has_lost_login = false;  ///< See has_lost_login().
    std::set<SiteTarget> targets{};
};

GuardsBySite guards_by_site(const std::vector<Application>& closed) {
    GuardsBySite guards;
    for (const Application& each : closed) guards.emplace(SiteKey::first_of(each), each.options);
    return guards;
}

std::set<SiteTarget> connected_targets(const ServedSites& served, const Route& route) {
    const Application& application = route.application;
    std::set<SiteTarget> targets;
    if (application.protocol == Protocol::Udp || !application.options->folder.empty())
        return targets;
    const auto add = [&](const std::string& address) {
        if (!address.empty()) targets.insert({address, target_traffic(application)});
    };
    for (const Upstream& each : route.upstreams) add(target_address(application, each.endpoint));
    const std::string name = application.name.folded();
    for (auto each = served.recorded_targets.lower_bound({name, ""});
         each != served.recorded_targets.end() && each->first == name; ++each)
        add(each->second);
    return targets;
}

/// Returns true if the site rejects visitors because its authentication service was removed, or
/// runs but is not trusted (for example, because it allows everybody). A service that has only lost
/// its backends is expected to return.
bool has_lost_login(const RoutingTable& table, const RouteMatcher& matcher, const Options& guard) {
    if (!guard.forward_auth || (!matcher.is_closed() && !matcher.route->lacks_login)) return false;
    const auto is_service = [name = lower(guard.forward_auth->application)](const Application& it) {
        return it.name.folded() == name;
    };
    if (std::ranges::any_of(table.routes, is_service, &Route::application))
        return !matcher.is_closed();
    return std::ranges::none_of(table.closed, is_service);
}

ReceivingSite receiving_site(const ServedSites& served, const GuardsBySite& closed_guards,
                             const HostRoutes& host, const RouteMatcher& matcher) {
    ReceivingSite site{.key = SiteKey::of(*matcher.application, host.domain(), matcher.path),
                       .matcher = &matcher,
                       .guard = matcher.application->options};
    if (matcher.is_closed()) {
        const auto known = closed_guards.find(site.key);
        if (known != closed_guards.end()) site.guard = known->second;
    } else {
        site.targets = connected_targets(served, *matcher.route);
    }
    site.has_lost_login = has_lost_login(*served.table, matcher, *site.guard);
    return site;
}

bool shares_target(const ReceivingSite& a, const ReceivingSite& b) {
    return std::ranges::any_of(a.targets,
                               [&b](const auto& each) { return b.targets.contains(each); });
}

/// Says whose connections to a site a change must end.
struct Lockout {
    enum class Reason : std::uint8_t { None, Removal, Addresses, Guard };
    Reason reason = Reason::None;
    std::vector<Network> clients{};  ///< Only for Reason::Addresses.
};

std::vector<Network> added_networks(std::vector<Network> before, std::vector<Network> after) {
    std::ranges::sort(before);
    std::ranges::sort(after);
    std::vector<Network> added;
    std::ranges::set_difference(after, before, std::back_inserter(added));
    return added;
}

/// Returns the networks that contain every client that `after` locks out. The result is empty if
/// the change does not depend on addresses alone.
std::vector<Network> locked_out_networks(const Options& before, const Options& after) {
    Options without_addresses = after;
    without_addresses.allow = before.allow;
    without_addresses.deny = before.deny;
    if (locks_out(before, without_addresses)) return {};
    std::vector<Network> clients = added_networks(before.deny, after.deny);
    if (before.allow == after.allow) return clients;
    // Without `allow`, a site may need a link instead.
    if (after.allow.empty() || allows_lan(before) || allows_lan(after)) return {};
    const std::vector<Network> removed =
        before.allow.empty() ? std::vector{*parse_network("0.0.0.0/0"), *parse_network("::/0")}
                             : added_networks(after.allow, before.allow);
    std::ranges::move(networks_without(removed, after.allow), std::back_inserter(clients));
    return clients;
}

/// A client's connection does not show which site of a shared port it uses. Closing those of a
/// large network would therefore interrupt the visitors of all other sites.
bool is_one_household(const Network& network) {
    return network.prefix >= (network.base.is_ipv4() ? 24 : 56);
}

Lockout lockout_by_removal(const ReceivingSite& site) {
    return {has_guard(*site.guard) ? Lockout::Reason::Guard : Lockout::Reason::Removal};
}

/// `is_kept` says whether the later table still contains the site `before`.
Lockout lockout_between(const ReceivingSite& before, const ReceivingSite& after, bool is_kept) {
    using enum Lockout::Reason;
    if (after.has_lost_login && !before.has_lost_login) return {Guard};
    // The enclosing path or wildcard receives the URLs of a site that was removed.
    const bool is_removed = !is_kept && !shares_target(before, after) &&
                            before.matcher->application->name != after.matcher->application->name;
    if (!locks_out(*before.guard, *after.guard))
        return is_removed ? lockout_by_removal(before) : Lockout();
    if (is_removed) return {Guard};
    std::vector<Network> clients = locked_out_networks(*before.guard, *after.guard);
    const bool has_own_port = is_stream(before.matcher->application->protocol);
    if (clients.empty() || (!has_own_port && !std::ranges::all_of(clients, is_one_household)))
        return {Guard};
    return {Addresses, std::move(clients)};
}

std::set<SiteTarget> all_targets(const ServedSites& served) {
    std::set<SiteTarget> targets;
    for (const Route& route : served.table->routes) targets.merge(connected_targets(served, route));
    return targets;
}

/// Calls `visit` for each pair of sites that receive the same URL. The second is null if the URL is
/// no longer served.
void visit_receivers(const ServedSites& earlier, const GuardsBySite& earlier_guards,
                     const ServedSites& later, const auto& visit) {
    const RouteIndex before(*earlier.table);
    const RouteIndex after(*later.table);
    const GuardsBySite later_guards = guards_by_site(later.guarded_closed);
    for (const HostPair& hosts : paired_hosts(before, after)) {
        if (hosts.before == nullptr) continue;
        std::set<std::pair<const RouteMatcher*, const RouteMatcher*>> seen;
        for (const RouteSample& sample : sample_routes(hosts)) {
            if (sample.kind != RouteSample::Kind::Path || sample.before == nullptr ||
                !seen.emplace(sample.before, sample.after).second)
                continue;
            const ReceivingSite old_site =
                receiving_site(earlier, earlier_guards, *hosts.before, *sample.before);
            if (sample.after == nullptr) {
                visit(old_site, nullptr, lockout_by_removal(old_site));
                continue;
            }
            const ReceivingSite new_site =
                receiving_site(later, later_guards, *hosts.after, *sample.after);
            const bool is_kept = after.find(old_site.key) != nullptr;
            visit(old_site, &new_site, lockout_between(old_site, new_site, is_kept));
        }
    }
}

}  // namespace

TargetTraffic target_traffic(const Application& application) {
    if (!has_requests(application)) return TargetTraffic::Tcp;
    if (is_grpc(application.protocol)) return TargetTraffic::Grpc;
    return speaks_tls(application.protocol) ? TargetTraffic::Https : TargetTraffic::Http;
}

bool locks_out(const Options& before, const Options& after) {
    if (&before == &after) return false;
    std::vector<std::string_view> keys = weaker_rules(before, after);
    std::erase(keys, option_key::skip_auth_preflight);  // A preflight request is short.
    if (!before.client_ca.empty() && after.client_ca.find(before.client_ca) != std::string::npos)
        std::erase(keys, option_key::client_ca);
    if (needs_either(after) && !needs_either(before)) {
        // One of the two ways in is enough, so a client is locked out only if both reject it.
        const bool by_address = std::erase(keys, option_key::allow) > 0;
        const std::size_t logins =
            std::erase(keys, option_key::basic_auth) + std::erase(keys, option_key::forward_auth);
        if (by_address && logins > 0) return true;
    }
    return !keys.empty();
}

bool tightens_guards(std::shared_ptr<const RoutingTable> before,
                     std::shared_ptr<const RoutingTable> after) {
    bool tightens = !std::ranges::includes(*before->bans, *after->bans);
    const auto compare = [&tightens](const ReceivingSite& old, const ReceivingSite* now, auto) {
        tightens |= now != nullptr && !old.matcher->is_closed() && !now->matcher->is_closed() &&
                    locks_out(*old.guard, *now->guard);
    };
    visit_receivers({std::move(before)}, {}, {std::move(after)}, compare);
    return tightens;
}

LockoutWatch::LockoutWatch(ServedSites served, const std::vector<SiteConnections>& former)
    : served_(std::move(served)), last_guards_(guards_by_site(served_.guarded_closed)) {
    for (const SiteConnections& each : former) former_[each.site][each.target] = each.until;
}

std::vector<SiteConnections> LockoutWatch::handle_served(ServedSites next, std::uint64_t begun_at) {
    if (next.table == served_.table && next.guarded_closed == served_.guarded_closed) return {};
    std::map<SiteKey, Targets> closing;
    std::vector<SiteConnections> all;
    std::optional<std::set<SiteTarget>> in_use;
    std::map<SiteKey, Targets> former;
    GuardsBySite last_guards;
    const auto compare = [&](const ReceivingSite& before, const ReceivingSite* after,
                             const Lockout& lockout) {
        using enum Lockout::Reason;
        const auto known = former_.find(before.key);
        Targets targets = known == former_.end() ? Targets() : known->second;
        for (const SiteTarget& each : before.targets) targets[each] = begun_at;
        if (lockout.reason == Removal) {
            if (!in_use) in_use = all_targets(next);
            std::erase_if(targets, [&](const auto& each) { return in_use->contains(each.first); });
        }
        if (lockout.reason == Removal || lockout.reason == Guard)
            return closing[before.key].merge(targets);
        const SharedOptions& guard = lockout.reason == None ? before.guard : after->guard;
        if (after->matcher->is_closed()) last_guards.emplace(after->key, guard);
        for (const auto& [target, until] : targets) {
            if (lockout.reason == Addresses)
                all.push_back({before.key, target, until, lockout.clients});
            if (after->targets.contains(target)) continue;
            std::uint64_t& latest = former[after->key][target];
            latest = std::max(latest, until);
        }
    };
    visit_receivers(served_, last_guards_, next, compare);
    served_ = std::move(next);
    former_ = std::move(former);
    last_guards_ = std::move(last_guards);
    for (const auto& [site, targets] : closing) {
        for (const auto& [target, until] : targets) all.push_back({site, target, until});
    }
    return all;
}

bool LockoutWatch::watches_closed_site() const {
    return std::ranges::any_of(former_, [this](const auto& each) {
        return !each.second.empty() && last_guards_.contains(each.first);
    });
}

std::vector<SiteConnections> LockoutWatch::former() const {
    std::vector<SiteConnections> all;
    for (const auto& [site, targets] : former_) {
        for (const auto& [target, until] : targets) all.push_back({site, target, until});
    }
    return all;
}

void LockoutWatch::forget(const SiteConnections& ended) {
    const auto site = former_.find(ended.site);
    if (site == former_.end()) return;
    std::erase_if(site->second, [&ended](const auto& each) {
        return each.first == ended.target && each.second == ended.until;
    });
}

}  // namespace scrimp::service

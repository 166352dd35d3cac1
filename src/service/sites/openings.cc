#include "service/sites/openings.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <utility>

#include "base/sorted.h"
#include "service/application/access_control.h"
#include "service/sites/site_memory.h"
#include "service/table/places.h"
#include "text/text_format.h"

namespace scrimp::service {
namespace {

constexpr std::size_t machines_named_max = 5;

bool is_guarded(const Application& application) {
    return has_guard(*application.options);
}

bool is_new_password(const WeakerGuard& weaker) {
    const std::vector<Credential>& users = weaker.after->application.options->basic_auth;
    return weaker.keys == std::vector{option_key::basic_auth} && !users.empty() &&
           std::ranges::includes(weaker.before->options->basic_auth, users, {}, &Credential::user,
                                 &Credential::user);
}

Opening opening_of(const WeakerGuard& weaker) {
    const Options& after = *weaker.after->application.options;
    Opening opening{weaker.site, missing_guards(after, *weaker.before->options), weaker.keys,
                    !has_guard(after)};
    std::erase_if(opening.widened,
                  [&](std::string_view key) { return std::ranges::count(opening.lost, key) > 0; });
    return opening;
}

/// The machines that have come to the route, or left it. A stored table names none.
std::vector<std::string> moved_machines(const Route* before, const Route& after) {
    if (before != nullptr && before->upstreams.empty()) return {};
    std::vector<Upstream> moved;
    std::ranges::set_symmetric_difference(
        before == nullptr ? std::span<const Upstream>() : std::span(before->upstreams),
        after.upstreams, std::back_inserter(moved), {}, &Upstream::member_name,
        &Upstream::member_name);
    std::vector<std::string> names;
    std::ranges::transform(moved, std::back_inserter(names), &Upstream::member_name);
    sort_and_deduplicate(names);
    return names;
}

/// Returns the machine whose explicit change has weakened the guard, or null.
const std::string* author_of_opening(const WeakerGuard& weaker, const SiteMemory& changes) {
    for (const std::string_view key : weaker.keys) {
        const OptionInForce* const found = changes.find({weaker.site, std::string(key)});
        if (found != nullptr) return &found->change.machine;
    }
    return nullptr;
}

/// A closed site keeps the guard under which it was served last, if that is stricter.
void keep_guards(const RouteIndex& before, std::vector<Application>& closed) {
    for (Application& each : closed) {
        const RouteMatcher* const earlier = before.match_below(SiteKey::first_of(each));
        if (earlier == nullptr || weaker_rules(*each.options, earlier->options()).empty()) continue;
        Options options = place_options(earlier->options());
        options.paths = each.options->paths;
        each.options = SharedOptions(std::move(options));
    }
}

}  // namespace

std::string opening_text(const Opening& opening) {
    std::string text = opening.site.text();
    if (!opening.lost.empty()) text += " loses " + shortened_list(opening.lost);
    if (!opening.widened.empty()) {
        text += (opening.lost.empty() ? " admits" : " and admits") +
                (" other clients (" + shortened_list(opening.widened)) + ")";
    }
    text += " by a change on " + (opening.machines.empty()
                                      ? "a balancer"
                                      : shortened_list(opening.machines, machines_named_max));
    return opening.is_open ? text + ", and is open to everybody" : text;
}

std::vector<Opening> OpeningWatch::handle_table(std::span<const Route> routes,
                                                std::vector<Application> closed,
                                                std::span<const BackendView> backends,
                                                const SiteMemory& changes) {
    const auto has_guards = [routes](const std::vector<Application>& its_closed) {
        return std::ranges::any_of(routes, is_guarded, &Route::application) ||
               std::ranges::any_of(its_closed, is_guarded);
    };
    if (table_.routes.empty() && table_.closed.empty() && !has_guards(closed)) return {};
    RoutingTable next{.routes = {routes.begin(), routes.end()}, .closed = std::move(closed)};
    Guarded holders;
    for (const BackendView& backend : backends) {
        std::ranges::copy_if(backend.applications, std::back_inserter(holders[backend.member_name]),
                             is_guarded);
    }
    const RouteIndex before(table_);
    const WeakerGuards weaker = weaker_guards(before, RouteIndex(next));
    std::vector<Opening> openings;
    for (const WeakerGuard& each : weaker.found) {
        // Backends that allow no network in common have admitted nobody, and now agree.
        if (refuses_everybody(*each.before->options) && is_guarded(each.after->application))
            continue;
        if (is_new_password(each)) continue;
        Opening& opening = openings.emplace_back(opening_of(each));
        opening.machines = changed_holders(*each.before, holders);
        if (!opening.machines.empty()) {
            // An explicit change alters the options of every holder, but has only one author.
            if (const auto* const author = author_of_opening(each, changes))
                opening.machines = {*author};
            continue;
        }
        const RouteMatcher* const earlier = before.find(SiteKey::first_of(each.after->application));
        opening.machines =
            moved_machines(earlier == nullptr ? nullptr : earlier->route, *each.after);
    }
    keep_guards(before, next.closed);
    table_ = has_guards(next.closed) ? std::move(next) : RoutingTable();
    keep_absent_holders(holders);
    holders_ = std::move(holders);
    return openings;
}

std::vector<Opening> OpeningWatch::opened_by(const RoutingTable& earlier) const {
    std::vector<Opening> openings;
    std::ranges::transform(weaker_guards(table_, earlier).found, std::back_inserter(openings),
                           opening_of);
    return openings;
}

/// The living members that no longer announce a guard of the application as they did.
std::vector<std::string> OpeningWatch::changed_holders(const Application& application,
                                                       const Guarded& now) const {
    const auto named = [&](const std::vector<Application>& all) {
        return std::ranges::equal_range(all, application.name, {}, &Application::name);
    };
    const auto is_alike = [](const Application& a, const Application& b) {
        return same_pool(a, b) && has_same_guard(*a.options, *b.options);
    };
    std::vector<std::string> members;
    for (const auto& [member, earlier] : holders_) {
        const auto later = now.find(member);
        if (later != now.end() &&
            !std::ranges::equal(named(earlier), named(later->second), is_alike))
            members.push_back(member);
    }
    return members;
}

/// A machine may come back without the guard of a site that is closed meanwhile.
void OpeningWatch::keep_absent_holders(Guarded& now) const {
    std::set<Name> closed;
    for (const Application& each : table_.closed) closed.insert(each.name);
    const auto is_closed = [&closed](const Application& each) {
        return closed.contains(each.name);
    };
    std::size_t kept = 0;
    for (const auto& holder : holders_) {
        if (kept < former_members_max && std::ranges::any_of(holder.second, is_closed) &&
            now.insert(holder).second)
            ++kept;
    }
}

}  // namespace scrimp::service

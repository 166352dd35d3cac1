#include "service/routing/openings.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <utility>

#include "base/sorted.h"
#include "service/application/access_control.h"
#include "service/routing/host_index.h"
#include "service/routing/places.h"
#include "text/text_format.h"

namespace scrimp::service {
namespace {

constexpr std::size_t machines_named_max = 5;

bool is_guarded(const Application& application) {
    return has_guard(*application.options);
}

class GuardComparison {
  public:
    GuardComparison(const HostIndex& before, const HostIndex& after, std::size_t most)
        : most_(most) {
        for (const auto& [host, paths] : before.all()) {
            if (const HostPaths* const other = after.of(host)) compare(host, paths, *other);
        }
        for (const auto& [host, paths] : after.all()) {
            if (before.all().contains(host)) continue;
            if (const HostPaths* const other = before.of(host)) compare(host, *other, paths);
        }
    }

    [[nodiscard]] WeakerGuards take() && { return {std::move(found_), compared_ <= most_}; }

  private:
    void compare(const SiteKey& host, const HostPaths& before, const HostPaths& after) {
        if (!before.has_guards) return;
        compared_ += before.owners.size() + after.owners.size();
        if (compared_ > most_) return;
        for (const auto& [path, owner] : before.owners) compare(host, path, owner, after.at(path));
        for (const auto& [path, owner] : after.owners) compare(host, path, before.at(path), owner);
    }

    void compare(const SiteKey& host, const std::string& path, const PathOwner& before,
                 const PathOwner& after) {
        if (before.application == nullptr || after.route == nullptr) return;
        if (before.application->options == after.application->options) return;
        auto keys = weaker_rules(*after.application->options, *before.application->options);
        if (keys.empty() || !reported_.emplace(before.application, after.route).second) return;
        found_.push_back(
            {{host.port, host.domain, path}, before.application, after.route, std::move(keys)});
    }

    std::vector<WeakerGuard> found_;
    std::set<std::pair<const Application*, const Route*>> reported_;
    std::size_t compared_ = 0;
    std::size_t most_;
};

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

/// A closed site keeps the guard under which it was served last, if that is stricter.
void keep_guards(const HostIndex& before, std::vector<Application>& closed) {
    for (Application& each : closed) {
        const SiteKey site = SiteKey::first_of(each);
        const HostPaths* const paths = before.of(site.host());
        const Application* const earlier =
            paths == nullptr ? nullptr : paths->at(site.path).application;
        if (earlier == nullptr || weaker_rules(*each.options, *earlier->options).empty()) continue;
        Options options = place_options(*earlier->options);
        options.paths = each.options->paths;
        each.options = SharedOptions(std::move(options));
    }
}

}  // namespace

WeakerGuards weaker_guards(const RoutingTable& before, const RoutingTable& after,
                           std::size_t most) {
    return GuardComparison(HostIndex(before), HostIndex(after), most).take();
}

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
                                                std::span<const BackendView> backends) {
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
    const HostIndex before(table_);
    const WeakerGuards weaker =
        GuardComparison(before, HostIndex(next), compared_places_max).take();
    std::vector<Opening> openings;
    for (const WeakerGuard& each : weaker.found) {
        // Backends that allow no network in common have admitted nobody, and now agree.
        if (refuses_everybody(*each.before->options) && is_guarded(each.after->application))
            continue;
        Opening& opening = openings.emplace_back(opening_of(each));
        opening.machines = changed_holders(*each.before, holders);
        if (!opening.machines.empty()) continue;
        opening.machines = moved_machines(
            before.owner_of(SiteKey::first_of(each.after->application)).route, *each.after);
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

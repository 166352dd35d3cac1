#include "plan/sites/cache_changes.h"

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include "plan/sites/evaluation.h"
#include "service/input/site.h"
#include "service/sites/site_caches.h"
#include "service/table/places.h"
#include "service/table/route_index.h"
#include "text/text_format.h"

namespace scrimp::plan {
namespace {

/// Returns the table with the epochs that follow from those in `caches`.
service::RoutingTable with_epochs(service::RoutingTable table, service::SiteCaches& caches) {
    std::vector<service::CacheCandidate> targets;
    for (service::Route& route : table.routes) {
        service::Options options = *route.application.options;
        options.error_page.clear();
        options.maintenance_page.clear();
        route.application.options = service::SharedOptions(std::move(options));
        for (const service::Upstream& each : route.upstreams) {
            targets.push_back({&route.application, &each.member_name, each.endpoint,
                               service::TargetHealth::Healthy});
        }
    }
    const auto always = [](const auto&) { return true; };
    caches.update(table, std::move(targets), {always, always, always});
    return table;
}

std::uint64_t epoch_below(const service::RouteIndex& index, const service::SiteKey& site) {
    const service::RouteMatcher* const receiver = index.match_below(site);
    return receiver == nullptr || receiver->is_closed() ? 0 : receiver->route->cache.epoch;
}

/// Removes the paths whose whole domain is listed.
void remove_inner_sites(std::set<std::string>& sites) {
    std::erase_if(sites, [&sites](const std::string& each) {
        const std::size_t path =
            each.find('/', each.starts_with("http://") ? each.find("//") + 2 : 0);
        return path != std::string::npos && sites.contains(each.substr(0, path));
    });
}

}  // namespace

CacheChanges compare_caches(const service::RoutingTable& before, const service::RoutingTable& after,
                            const std::set<std::string>& outdated) {
    if (std::ranges::none_of(before.routes, service::is_cacheable, &service::Route::application))
        return {};
    service::SiteCaches caches;
    const service::RoutingTable earlier = with_epochs(before, caches);
    caches.purge([&outdated](const auto& each) { return outdated.contains(each.name.folded()); });
    const service::RoutingTable later = with_epochs(after, caches);
    const service::RouteIndex old_index(earlier);
    const service::RouteIndex new_index(later);
    CacheChanges changes;
    for (const auto* const table : {&earlier, &later}) {
        for (const service::Route& route : table->routes) {
            for (const service::SiteKey& site : service::SiteKey::all_of(route.application)) {
                const std::uint64_t was = epoch_below(old_index, site);
                const std::uint64_t is = epoch_below(new_index, site);
                auto& sites = is == 0 ? changes.turned_off : changes.emptied;
                if (was != 0 && was != is && sites.size() < evaluated_sites_max)
                    sites.insert(service::site_text(route.application, site.domain, site.path));
            }
        }
    }
    return changes;
}

std::set<std::string> outdated_caches(std::span<const service::Application> before,
                                      std::span<const service::Application> after) {
    const auto key_of = [](const service::Application& each) {
        return std::tuple(each.name, each.listen_port, service::paths_of(each).front());
    };
    const auto compared = [](const service::Application& each) {
        return std::tie(each.domains, each.options->error_page, each.options->maintenance_page);
    };
    std::multimap<decltype(key_of(before.front())), const service::Application*> known;
    for (const service::Application& each : before) known.emplace(key_of(each), &each);
    std::set<std::string> names;
    for (const service::Application& each : after) {
        const auto [first, last] = known.equal_range(key_of(each));
        const auto is_same = [&](const auto& old) {
            return compared(*old.second) == compared(each);
        };
        if (first != last && std::none_of(first, last, is_same)) names.insert(each.name.folded());
    }
    return names;
}

std::string cache_changes_text(const CacheChanges& changes) {
    std::string text;
    const auto add = [&text](const char* effect, std::set<std::string> sites) {
        if (sites.empty()) return;
        remove_inner_sites(sites);
        text.append(text.empty() ? "this change " : ", and ").append(effect);
        text.append(" the cache of ").append(shortened_list(sites));
    };
    add("turns off", changes.turned_off);
    add("empties", changes.emptied);
    return text;
}

std::string drained_caches(std::span<const service::Application> applications,
                           const std::set<std::string>& names) {
    std::set<std::string> sites;
    for (const service::Application& each : applications) {
        if (!service::is_cacheable(each) || service::is_standby(each) ||
            (!names.empty() && !names.contains(each.name.text())))
            continue;
        sites.insert(
            service::site_text(each, each.domains.front().text(), service::paths_of(each).front()));
    }
    remove_inner_sites(sites);
    return shortened_list(sites);
}

}  // namespace scrimp::plan

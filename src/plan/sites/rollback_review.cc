#include "plan/sites/rollback_review.h"

#include <algorithm>
#include <map>
#include <set>

#include <fmt/format.h>

#include "base/strings.h"
#include "plan/sites/access_changes.h"
#include "plan/sites/review.h"
#include "service/application/access_control.h"
#include "service/application/local.h"
#include "service/routing/registry.h"
#include "service/table/guard_record.h"
#include "service/table/places.h"
#include "text/text_format.h"

namespace scrimp::plan {
namespace {

constexpr std::size_t lost_guards_named_max = 10;

std::string unknown_guards_text(const service::RoutingTable& present, const std::string& name) {
    // Compared with a table that has the same places open, every guard is lost.
    service::RoutingTable open = present;
    for (const service::Application& each : present.closed) open.routes.push_back({each, {}});
    open.closed.clear();
    for (service::Route& route : open.routes) {
        route.application.options =
            service::SharedOptions(service::Options{.paths = route.application.options->paths});
    }
    const std::vector<std::string> guarded = service::lost_guards(present, open);
    if (guarded.empty()) return "";
    return "cannot tell which access rules generation " + name +
           " contains, because an earlier version wrote it; these rules apply now: " +
           shortened_list(guarded, lost_guards_named_max);
}

/// The sites that reach each target now. An old record has only ports to tell targets apart.
using SitesByTarget =
    std::map<std::string, std::map<service::SiteKey, const service::Application*>>;

SitesByTarget sites_by_target(const service::Registry& registry, const service::RouteIndex& present,
                              bool has_addresses) {
    SitesByTarget targets;
    for (const service::UpstreamStatus& each : registry.plan().upstreams) {
        const std::string address = service::target_address(*each.application, each.endpoint);
        if (address.empty()) continue;
        for (const service::SiteKey& site : service::SiteKey::all_of(each.shown())) {
            const service::RouteMatcher* const owner = present.find(site);
            if (owner == nullptr) continue;
            targets[has_addresses ? address : std::to_string(each.endpoint.port)].emplace(
                site, owner->application);
        }
    }
    return targets;
}

/// `site` is in the earlier table, and `current` are the sites that reach its target now.
void add_reopened(const service::RouteIndex& earlier, const service::SiteKey& site,
                  const SitesByTarget::mapped_type& current, std::set<std::string>& found) {
    for (const std::string_view around : service::paths_around(site.path)) {
        // This route still exists, and lost_guards() compares it.
        if (current.contains({site.port, site.domain, std::string(around)})) return;
    }
    for (const auto& [guarded, application] : current) {
        if (found.size() > lost_guards_named_max) return;
        service::SiteKey url = site;
        if (!url.domain.empty() && service::is_path_within(guarded.path, url.path))
            url.path = guarded.path;
        const service::RouteMatcher* const receiver = earlier.match_below(url);
        if (receiver == nullptr || receiver->is_closed()) continue;
        const auto keys = weakened_keys(receiver->options(), *application->options);
        if (keys.empty()) continue;
        found.insert(fmt::format("{} would reach the application of {} ({})",
                                 labeled(url, *receiver->application).label,
                                 labeled(guarded, *application).label, shortened_list(keys)));
    }
}

}  // namespace

RollbackReview review_rollback(const service::Registry& registry, const std::string& name,
                               const std::string& record) {
    const service::RoutingTable present = registry.plan().guarded_table();
    const auto earlier = service::parse_guard_record(record);
    if (!earlier) return {.lost = unknown_guards_text(present, name)};
    const service::RouteIndex now(present);
    const service::RouteIndex then(*earlier);
    const auto recorded = service::recorded_targets(record);
    SitesByTarget current = sites_by_target(registry, now, recorded.has_value());
    std::map<std::string, std::vector<std::string>> addresses;
    if (recorded) {
        for (const auto& [application, address] : *recorded)
            addresses[application].push_back(address);
    }
    std::set<std::string> reopened;
    for (const service::Route& route : earlier->routes) {
        const service::Application& application = route.application;
        const std::vector<std::string> targets =
            recorded ? addresses[application.name.folded()]
                     : std::vector{std::to_string(application.application_port)};
        for (const service::SiteKey& site : service::SiteKey::all_of(application)) {
            for (const std::string& target : targets)
                add_reopened(then, site, current[target], reopened);
        }
    }
    std::vector<std::string> lost = service::lost_guards(present, *earlier);
    lost.insert(lost.end(), reopened.begin(), reopened.end());
    // A record has no folders, so the alternative URLs of pages are left out on both sides.
    const auto stored =
        service::parse_guard_record(service::render_guard_record(registry.table(), present.closed))
            .value_or(present);
    const Evaluation evaluation{.changes = compare_access(service::RouteIndex(stored), then)
                                               .value_or(std::vector<AccessChange>())};
    RollbackReview review{review_plan({}, {{evaluation}}).access};
    if (lost.empty()) return review;
    review.lost = fmt::format("generation {} lacks access rules that apply now: {}", name,
                              shortened_list(lost, lost_guards_named_max));
    return review;
}

}  // namespace scrimp::plan

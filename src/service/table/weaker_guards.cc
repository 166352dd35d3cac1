#include "service/table/weaker_guards.h"

#include <algorithm>
#include <set>
#include <utility>

#include "service/application/access_control.h"
#include "service/table/places.h"
#include "service/table/route_samples.h"

namespace scrimp::service {
namespace {

/// A stored table has no upstreams, folders or rate limits, so its alternative URLs are not known.
bool is_comparable(const RouteSample& sample) {
    if (sample.before == nullptr || sample.after == nullptr || sample.after->is_closed())
        return false;
    const auto is_stored = [](const RouteMatcher* matcher) {
        return !matcher->is_closed() && matcher->route->upstreams.empty();
    };
    return sample.kind == RouteSample::Kind::Path ||
           (sample.kind == RouteSample::Kind::Alternative && !is_stored(sample.before) &&
            !is_stored(sample.after));
}

}  // namespace

WeakerGuards weaker_guards(const RouteIndex& before, const RouteIndex& after, std::size_t most) {
    WeakerGuards weaker;
    std::set<std::pair<const Application*, const Route*>> known;
    std::size_t compared = 0;
    for (const HostPair& hosts : paired_hosts(before, after)) {
        if (hosts.before == nullptr || hosts.after == nullptr) continue;
        if (std::ranges::none_of(hosts.before->matchers(), has_guard, &RouteMatcher::options))
            continue;
        compared += hosts.before->matchers().size() + hosts.after->matchers().size();
        weaker.is_complete = compared <= most;
        if (!weaker.is_complete) break;
        for (const RouteSample& sample : sample_routes(hosts)) {
            if (!is_comparable(sample)) continue;
            const Application* const earlier = sample.before->application;
            if (earlier->options == sample.after->application->options) continue;
            auto keys = weaker_rules(sample.after->options(), *earlier->options);
            if (keys.empty() || !known.emplace(earlier, sample.after->route).second) continue;
            const SiteKey site{hosts.host.port, hosts.host.domain,
                               std::string(without_slash(sample.url))};
            weaker.found.push_back({site, earlier, sample.after->route, std::move(keys)});
        }
    }
    return weaker;
}

WeakerGuards weaker_guards(const RoutingTable& before, const RoutingTable& after,
                           std::size_t most) {
    return weaker_guards(RouteIndex(before), RouteIndex(after), most);
}

}  // namespace scrimp::service

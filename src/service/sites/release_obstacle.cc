#include "service/sites/release_obstacle.h"

#include <map>
#include <set>
#include <vector>

#include <fmt/format.h>

#include "base/strings.h"
#include "service/sites/site_memory.h"
#include "text/text_format.h"

namespace scrimp::service {

std::optional<std::string> release_obstacle(
    std::span<const UpstreamStatus> upstreams, const std::string& subject,
    const std::function<BackendPresence(const std::string&)>& presence_of) {
    std::set<std::string> members;
    for (const UpstreamStatus& each : upstreams) {
        if (is_called(*each.application, subject)) members.insert(each.member_name);
    }
    if (members.empty()) return std::nullopt;
    std::map<BackendPresence, std::vector<std::string>> by_presence;
    for (const std::string& member : members) by_presence[presence_of(member)].push_back(member);
    const std::vector<std::string>& running = by_presence[BackendPresence::Running];
    const std::vector<std::string>& offline = by_presence[BackendPresence::Offline];
    const std::string site = "'" + printable(subject) + "'";
    // Running backends come first: `force-leave` of the others would not free the site.
    if (!running.empty()) {
        return fmt::format("{} still {} {}; remove it there first", shortened_list(running),
                           running.size() == 1 ? "announces" : "announce", site);
    }
    if (const auto& unconfirmed = by_presence[BackendPresence::Unconfirmed]; !unconfirmed.empty()) {
        return fmt::format(
            "this balancer has just started, and has not yet heard from {}, which served {}. Try "
            "again in a few seconds",
            shortened_list(unconfirmed), site);
    }
    if (offline.size() == 1) {
        return fmt::format(
            "{0} is offline, but this balancer keeps its route for {1} in case it returns. If "
            "{0} is gone for good, run `scrimplb force-leave {0}` first",
            offline.front(), site);
    }
    return fmt::format(
        "{} are offline, but this balancer keeps their routes for {} in case they return. If they "
        "are gone for good, first remove each of them, starting with `scrimplb force-leave {}`",
        shortened_list(offline), site, offline.front());
}

}  // namespace scrimp::service

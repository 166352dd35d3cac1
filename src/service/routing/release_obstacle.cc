#include "service/routing/release_obstacle.h"

#include <set>
#include <vector>

#include <fmt/format.h>

#include "base/strings.h"
#include "service/routing/site_memory.h"
#include "text/text_format.h"

namespace scrimp::service {

std::optional<std::string> release_obstacle(
    std::span<const UpstreamStatus> upstreams, const std::string& subject,
    const std::function<bool(const std::string&)>& is_offline) {
    std::set<std::string> members;
    for (const UpstreamStatus& each : upstreams) {
        if (is_called(*each.application, subject)) members.insert(each.member_name);
    }
    if (members.empty()) return std::nullopt;
    std::vector<std::string> running;
    std::vector<std::string> offline;
    for (const std::string& member : members) {
        (is_offline(member) ? offline : running).push_back(member);
    }
    const std::string site = "'" + printable(subject) + "'";
    // Running backends come first: `force-leave` of the others would not free the site.
    if (!running.empty()) {
        return fmt::format("{} still {} {}; remove it there first", shortened_list(running),
                           running.size() == 1 ? "announces" : "announce", site);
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

#include "plan/sites/lan_problems.h"

#include <fmt/format.h>

#include "problems/site_kinds.h"
#include "service/input/site.h"
#include "service/table/lan.h"
#include "service/table/places.h"
#include "text/shell.h"
#include "text/text_format.h"

namespace scrimp::plan {

std::vector<Problem> lan_problems(const service::RoutingTable& table,
                                  std::span<const Network> local) {
    constexpr std::size_t problems_max = 10;
    std::vector<Problem> found;
    for (const service::Route& route : table.routes) {
        const service::Application& application = route.application;
        if (application.options->allow.empty() || found.size() == problems_max) continue;
        const std::string site = service::site_text(application, application.domains.front().text(),
                                                    paths_of(application).front());
        std::vector<std::string> rejected;
        for (const Network& each : service::rejected_local_networks(*application.options, local))
            rejected.push_back(each.text());
        if (!rejected.empty()) {
            found.push_back(
                {&problems::lan_rejected, site,
                 fmt::format(
                     "`allow` of {} rejects the devices in this balancer's network that use "
                     "{}. Phones prefer IPv6.",
                     site, shortened_list(rejected)),
                 fmt::format(
                     "To allow the whole local network, run `scrimplb set {} allow --add lan`.",
                     shell_quoted(site))});
        } else if (local.empty() && service::allows_lan(*application.options)) {
            found.push_back(
                {&problems::lan_rejected, site,
                 fmt::format(
                     "`lan` in `allow` of {} matches nobody, because this balancer is not in "
                     "a home or office network.",
                     site),
                 "List the networks in `allow` instead, or let people in with `scrimplb share`."});
        }
    }
    return found;
}

}  // namespace scrimp::plan

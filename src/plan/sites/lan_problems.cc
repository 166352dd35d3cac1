#include "plan/sites/lan_problems.h"

#include <algorithm>

#include <fmt/format.h>

#include "base/time.h"
#include "problems/site_kinds.h"
#include "service/input/site.h"
#include "service/table/lan.h"
#include "service/table/places.h"
#include "service/table/route_matcher.h"
#include "text/shell.h"
#include "text/text_format.h"

namespace scrimp::plan {
namespace {

constexpr std::size_t lan_problems_max = 10;

std::string first_site_text(const service::Application& application) {
    return service::site_text(application, application.domains.front().text(),
                              paths_of(application).front());
}

bool is_request_for(const service::Application& application, const admin::LoggedRequest& request) {
    const std::string path =
        service::normalized_request_path(request.uri.substr(0, request.uri.find('?')));
    const auto has_host = [&request](const service::Domain& each) {
        return service::covers_host(each.text(), request.host);
    };
    const auto has_path = [&path](const std::string& each) {
        return service::is_path_within(path, service::without_slash(each));
    };
    return std::ranges::any_of(application.domains, has_host) &&
           std::ranges::any_of(paths_of(application), has_path);
}

Problem router_problem(const std::string& site, const std::string& router, bool is_logged) {
    return {&problems::lan_rejected, site,
            fmt::format("`lan` in `allow` of {} {} requests from {}, the address of your router. "
                        "Some routers hide devices at home behind that address when they open a "
                        "public domain.",
                        site, is_logged ? "has rejected" : "rejects", router),
            fmt::format("If your own devices get 403, make your local DNS resolve the domain to "
                        "this balancer, or run `scrimplb set {} allow --add {}`. That command "
                        "opens the site to the Internet if the router hides outside visitors too, "
                        "so test it from a mobile network.",
                        shell_quoted(site), router)};
}

}  // namespace

std::vector<Problem> lan_problems(const service::RoutingTable& table,
                                  std::span<const Network> local) {
    std::vector<Problem> found;
    for (const service::Route& route : table.routes) {
        const service::Application& application = route.application;
        if (application.options->allow.empty() || found.size() == lan_problems_max) continue;
        const std::string site = first_site_text(application);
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

std::vector<Problem> router_problems(const service::RoutingTable& table,
                                     std::span<const Network> routers,
                                     const admin::RequestList& rejected, std::int64_t unix_now) {
    std::vector<Problem> found;
    for (const service::Route& route : table.routes) {
        for (const Network& router : routers) {
            if (found.size() == lan_problems_max ||
                !service::is_left_out_of_lan(*route.application.options, router))
                continue;
            const std::string address = router.base.ip_text();
            const bool is_logged = std::ranges::any_of(rejected.requests, [&](const auto& each) {
                return each.visitor == address && each.at_ms / 1000 > unix_now - day_seconds &&
                       is_request_for(route.application, each);
            });
            if (!is_logged && rejected.fault.empty()) continue;
            found.push_back(router_problem(first_site_text(route.application), address, is_logged));
        }
    }
    return found;
}

}  // namespace scrimp::plan

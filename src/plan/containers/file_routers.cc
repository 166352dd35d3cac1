#include "plan/containers/file_routers.h"

#include <algorithm>
#include <string>

#include "base/strings.h"
#include "plan/containers/definitions.h"
#include "plan/containers/entry_points.h"
#include "plan/containers/middlewares.h"
#include "service/application/access_control.h"
#include "service/table/places.h"
#include "service/table/route_matcher.h"

namespace scrimp::plan {
namespace {

/// A rule that cannot be read may match any request.
std::set<RulePlace> file_router_places(const Labels& router) {
    return outline_rule(label_at(router, "rule"))
        .value_or(RuleOutline{.places = {RulePlace()}})
        .places;
}

/// In a file, a middleware without a provider is defined in a file too.
std::string file_router_middlewares(const Labels& router) {
    std::string names;
    for (const std::string& name : label_words(label_at(router, "middlewares")))
        names += name + (name.find('@') == std::string::npos ? "@file," : ",");
    return names;
}

bool have_common_host(const RulePlace& a, const RulePlace& b) {
    return a.host.empty() || b.host.empty() || service::covers_host(a.host, b.host) ||
           service::covers_host(b.host, a.host);
}

/// Traefik's prefixes also match within a segment.
bool have_common_request(const RulePlace& a, const RulePlace& b) {
    return have_common_host(a, b) && (a.path.starts_with(b.path) || b.path.starts_with(a.path));
}

bool any_pair_of(const std::set<RulePlace>& first, const std::set<RulePlace>& second,
                 bool (*matches)(const RulePlace&, const RulePlace&)) {
    return std::ranges::find_first_of(first, second, matches) != first.end();
}

/// Traefik's own pages, such as its dashboard, do not protect an application.
bool is_other_service(const std::string& service, const Container& container) {
    if (service.ends_with("@internal")) return service == "noop@internal";
    const std::string prefix =
        "traefik.http.services." + service.substr(0, service.find('@')) + ".";
    const bool is_own = (service.ends_with("@docker") || service.ends_with("@swarm")) &&
                        !labels_below(container.labels, prefix).empty();
    return !service.empty() && !is_own;
}

}  // namespace

bool guards_a_host(const Labels& router, std::span<const ForeignRoute> routes,
                   std::span<const Container> all) {
    if (label_at(router, "service").ends_with("api@internal")) return false;
    const std::set<RulePlace> places = file_router_places(router);
    const auto shares_host = [&places](const ForeignRoute& route) {
        return any_pair_of(places, route.places, have_common_host);
    };
    const std::string names = file_router_middlewares(router);
    const bool discards = names.empty() && label_at(router, "service") == "noop@internal";
    return std::ranges::any_of(routes, shares_host) &&
           (discards || !middleware_guards(names, Container(), all).empty());
}

bool diverts_requests(const Labels& router, const Container& container,
                      std::span<const ForeignRoute> routes, std::span<const Container> all) {
    if (!is_other_service(lower(label_at(router, "service")), container)) return false;
    const bool redirects_to_tls =
        read_middlewares(file_router_middlewares(router), Container(), all)
            .value_or(Middlewares())
            .redirects_to_tls;
    if (redirects_to_tls && labels_below(router, "tls").empty()) return false;
    const EntryPoints entry =
        entry_points_of(router, find_static_settings(all).value_or(Labels()), all);
    // Without this label, a container has sites only on public entry points.
    if (!entry.private_name.empty() && !container.labels.contains("scrimplb.listen-port"))
        return false;
    std::set<RulePlace> places = file_router_places(router);
    std::erase_if(places, [](const RulePlace& each) {
        return has_path_prefix(each.path, "/.well-known/acme-challenge");
    });
    const auto takes_port = [&entry](std::uint16_t port) {
        return port == 80 ? entry.has_plain : entry.has_tls;
    };
    return std::ranges::any_of(routes, [&](const ForeignRoute& route) {
        return router_priority(router) >= route.priority &&
               std::ranges::any_of(route.ports, takes_port) &&
               any_pair_of(places, route.places, have_common_request);
    });
}

bool is_router_moved(const Labels& router, std::span<const service::Application> sites,
                     std::span<const Container> all) {
    const Result<RuleOutline> rule = outline_rule(label_at(router, "rule"));
    if (!rule || rule->has_condition) return false;
    const bool needs_guard =
        rule->has_client_ip ||
        !middleware_guards(file_router_middlewares(router), Container(), all).empty();
    return std::ranges::all_of(rule->places, [&](const RulePlace& place) {
        return std::ranges::any_of(sites, [&](const service::Application& site) {
            return std::ranges::count(site.domains, place.host, &service::Domain::text) > 0 &&
                   std::ranges::count(service::paths_of(site), service::without_slash(place.path),
                                      service::without_slash) > 0 &&
                   (!needs_guard || service::has_guard(*site.options));
        });
    });
}

}  // namespace scrimp::plan

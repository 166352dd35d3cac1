// The guards in the labels of caddy-docker-proxy; see foreign_guards.h.
#include <algorithm>
#include <cstdint>

#include "base/endpoint.h"
#include "base/strings.h"
#include "plan/containers/caddy_directives.h"
#include "plan/containers/foreign_guards.h"

namespace scrimp::plan {
namespace {

/// "allow" or "deny" if the directive refuses clients by their address alone; else empty.
std::string address_guard_of(Directive directive, const Directive& parent) {
    if (directive.words.empty()) return "";
    const auto named = std::ranges::find(parent.block, lower(directive.words.front()),
                                         [](const Directive& each) { return lower(each.name); });
    directive.words.erase(directive.words.begin());
    const auto matcher = named != parent.block.end() && is_refusal(directive)
                             ? read_caddy_matcher(*named)
                             : std::nullopt;
    if (!matcher || !matcher->hosts.empty() || !matcher->paths.empty()) return "";
    return matcher->clients.empty() ? "allow" : "deny";
}

/// Each directive that may be a guard. Sites of one address are merged, so one outside of a block
/// holds for other containers too. `is_read`: guards within blocks are known more exactly.
void add_caddy_guards(const Directive& parent, bool is_read, std::vector<ForeignGuard>& guards) {
    for (const Directive& each : parent.block) {
        ForeignGuard guard{.label = each.label, .key = "", .is_local = is_block(parent)};
        TranslatedSite unused;
        const std::string by_address = address_guard_of(each, parent);
        if (by_address.empty() && is_block(each)) {
            if (!is_read) add_caddy_guards(each, is_read, guards);
            continue;
        }
        if (!by_address.empty()) {
            guard.key = by_address;
        } else if (each.name == "basicauth" || each.name == "basic_auth") {
            guard.key = "basic-auth";
        } else if (each.name == "forward_auth") {
            guard.key = "forward-auth";
        } else if (each.name == "tls" && !take_caddy_option(each, unused)) {
            guard.key = "client-ca";
        } else if (is_read || is_any_of(each.name, {"encode", "header", "log", "redir",
                                                    "request_body", "request_header",
                                                    "reverse_proxy", "rewrite", "tls", "uri"})) {
            continue;
        } else {
            guard.is_local = guard.is_local || each.name != "import";
        }
        guards.push_back(std::move(guard));
    }
}

ForeignRoute route_of_site(const TranslatedSite& site, const std::string& label) {
    ForeignRoute route{.places = {},
                       .is_exact = true,
                       .ports = {site.site.listen_port().value_or(service::standard_https_port)}};
    for (const std::string& path : site.paths.empty() ? std::vector<std::string>{""} : site.paths) {
        for (const std::string& host : site.site.domains) {
            route.places.insert({host, path});
            if (site.partial_paths.contains(path)) route.partial_places.insert({host, path});
        }
        route.priority = std::max<std::int64_t>(route.priority, std::ssize(path));
    }
    const Json keys = site.keys();
    for (const char* const key : {"allow", "deny", "basic-auth", "forward-auth"}) {
        if (keys.contains(key)) route.guards.push_back({.label = label, .key = key});
    }
    return route;
}

}  // namespace

std::vector<ForeignRoute> caddy_routes(const Container& container, std::span<const Container> all) {
    std::vector<ForeignRoute> routes;
    for (const Directive& block : caddy_blocks(container.labels, all)) {
        const TranslatedSites sites = sites_of_block(block, container);
        for (const TranslatedSite& site : sites.value_or(std::vector<TranslatedSite>()))
            routes.push_back(route_of_site(site, block.label));
        ForeignRoute shared{.priority = INT64_MAX};
        add_caddy_guards(block, sites.has_value(), shared.guards);
        for (const auto& [port, hosts] : hosts_by_port(block)) {
            shared.ports = {parse_port(port.number).value_or(443)};
            shared.places.clear();
            for (const std::string& host : hosts) shared.places.insert({host, ""});
            routes.push_back(shared);
        }
    }
    return routes;
}

}  // namespace scrimp::plan

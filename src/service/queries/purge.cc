#include "service/queries/purge.h"

#include <algorithm>

#include <fmt/format.h>

#include "base/lines.h"
#include "base/strings.h"
#include "service/sites/site_memory.h"
#include "service/table/route_index.h"
#include "text/text_format.h"

namespace scrimp::service {

void visit_fields(StructFields& json, PurgeRequest& request) {
    json.required("site", request.site, any_text);
}

void visit_fields(StructFields& json, PurgeResponse& response) {
    json.required("caches", response.caches);
    json.required("delivery", response.delivery);
    json.unless_empty("sites", response.sites);
    bool finds_addresses = true;  // Version 0.6.0 requires this member.
    json.optional("finds_addresses", finds_addresses);
    json.unless_empty("forbidden", response.is_forbidden);
}

std::set<std::string> sites_at_address(const RoutingTable& table, std::string_view subject) {
    const auto is_named = [subject](const Application& each) { return is_called(each, subject); };
    if (std::ranges::any_of(table.routes, is_named, &Route::application) ||
        std::ranges::any_of(table.closed, is_named))
        return {};
    const RouteIndex index(table);
    std::string_view authority = subject.substr(0, subject.find('/'));
    const std::string_view path = subject.substr(authority.size());
    const std::string name = lower(take_until(authority, ':'));
    const std::uint16_t typed_port = parse_port(authority).value_or(0);
    std::set<std::uint32_t> ports{typed_port};
    if (index.host(typed_port, name) == nullptr) {
        for (const auto& [key, host] : index.hosts()) ports.insert(key.first);
    }
    std::set<std::string> sites;
    for (const std::uint32_t port : ports) {
        const HostRoutes* const host = index.host(port, name);
        if (host == nullptr) continue;
        std::string site = host->domain().text();
        if (port == typed_port && port != 80 && port != 443) site += fmt::format(":{}", port);
        if (!path.empty()) {
            const RouteMatcher* const receiver = host->match(normalized_request_path(path));
            if (receiver == nullptr) continue;
            site += without_slash(receiver->path);
        }
        sites.insert(std::move(site));
    }
    return sites;
}

bool has_cache_of(const RoutingTable& table, std::string_view subject) {
    const auto is_cached = [subject](const Route& route) {
        return route.cache.epoch != 0 && is_called(route.application, subject);
    };
    return std::ranges::any_of(table.routes, is_cached) ||
           std::ranges::any_of(table.offline, is_cached);
}

Result<std::string> purge_outcome(const std::string& site, const PurgeResponses& responses) {
    const std::string name = printable_message(site);
    if (responses.empty()) {
        return fail(
            "This node is not connected to a balancer that can have a cache. Run `scrimplb status` "
            "to see why.");
    }
    std::size_t caches = 0;
    std::set<std::string> sites;
    for (const auto& [balancer, response] : responses) {
        if (!response) {
            return fail(fmt::format(
                "{0} does not respond, and may still have copies of {1}. Repeat this command when "
                "that balancer is back. If it is gone for good, run `scrimplb force-leave {0}`.",
                printable(balancer), name));
        }
        if (response->is_forbidden) {
            return fail(fmt::format(
                "{0} does not allow this node to serve {1}, so it keeps the copies. Run this "
                "command on {0}.",
                printable(balancer), name));
        }
        // A refusal concerns other applications, or closes this one.
        const Delivery::State state = response->delivery.state;
        if (state != Delivery::State::Served && state != Delivery::State::Refused) {
            return fail(fmt::format("{} may still serve copies of {}. {}", printable(balancer),
                                    name, response->delivery.problem.text()));
        }
        caches += response->caches;
        sites.insert(response->sites.begin(), response->sites.end());
    }
    if (caches > 0 && sites.empty()) return fmt::format("The cache of {} is empty.", name);
    if (caches > 0)
        return fmt::format("The cache of the whole site {} is empty.", shortened_list(sites));
    return fail(fmt::format(
        "No balancer caches {}. `scrimplb routes` shows the sites and their options. A site with a "
        "guard is never cached.",
        sites.empty() ? name : shortened_list(sites)));
}

}  // namespace scrimp::service

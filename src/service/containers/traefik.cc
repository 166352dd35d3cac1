// The routers and services of Traefik 2 and 3.
#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "base/ascii.h"
#include "base/endpoint.h"
#include "base/lines.h"
#include "base/quoting.h"
#include "base/strings.h"
#include "service/containers/middlewares.h"
#include "service/containers/rule.h"
#include "service/containers/sites.h"
#include "text/json_fields.h"

namespace scrimp::service {
namespace {

/// The labels below `prefix`, by their next part.
std::map<std::string, Labels> named_below(const Labels& labels, const std::string& prefix) {
    std::map<std::string, Labels> named;
    for (const auto& [label, value] : labels_below(labels, prefix)) {
        std::string_view rest = label;
        Labels& its = named[std::string(take_until(rest, '.'))];
        its.emplace(rest, value);
    }
    return named;
}

bool is_any_of(std::string_view word, std::initializer_list<std::string_view> words) {
    return std::ranges::find(words, word) != words.end();
}

struct Router {
    std::string prefix;  ///< Of its labels.
    Labels labels;
    std::string services;  ///< The prefix of the labels of its kind's services.
};

bool asks_for_tls(const Router& router) {
    return is_label_true(label_at(router.labels, "tls")) ||
           !labels_below(router.labels, "tls.").empty();
}

/// Whether the router is for plain HTTP alone. Entry points are defined outside of labels, and one
/// with an unusual name may be private.
Result<bool> is_plain(const Router& router, const Container& container) {
    const std::vector<std::string> names =
        label_words(lower(label_at(router.labels, "entrypoints")));
    bool has_tls = names.empty() || asks_for_tls(router);
    for (const std::string& name : names) {
        if (is_any_of(name, {"websecure", "web-secure", "websecured", "https", "secure"})) {
            has_tls = true;
        } else if (!is_any_of(name, {"web", "http"}) &&
                   !container.labels.contains("scrimplb.listen-port")) {
            return fail(
                router.prefix + "entrypoints: " + in_quotes(name) +
                " may be private; add the label scrimplb.listen-port, and scrimplb.allow if it is");
        }
    }
    return !has_tls;
}

Result<void> read_service(const Router& router, const Container& container, ContainerSite& site) {
    const std::map<std::string, Labels> services = named_below(container.labels, router.services);
    std::string name = lower(label_at(router.labels, "service"));
    name = name.substr(0, name.find("@docker"));
    if (name.empty() && services.empty()) return {};
    if (name.empty() && services.size() == 1) name = services.begin()->first;
    if (!services.contains(name)) {
        return fail(router.prefix + "service must name a service in this container's labels");
    }
    for (const auto& [label, value] : services.at(name)) {
        std::string_view key = label;
        skip(key, "loadbalancer.");
        if (key == "server.port") {
            site.port = value;
        } else if (key == "server.scheme") {
            site.keys["protocol"] = lower(value) == "h2c" ? "grpc" : value;
        } else if (key == "sticky.cookie.name") {
            site.keys["sticky-cookie"] = value;
        } else if (key.starts_with("sticky")) {
            if (!key.ends_with("cookie") || is_label_true(value))
                site.keys.emplace("sticky-cookie", "backend");
        } else if (is_any_of(key,
                             {"healthcheck.path", "healthcheck.interval", "healthcheck.timeout"})) {
            site.keys["health-check"][std::string(key.substr(key.find('.') + 1))] = value;
        } else if (key != "responseforwarding.flushinterval" &&
                   (key != "passhostheader" || !is_label_true(value))) {
            return unsupported_label(fmt::format("{}{}.{}", router.services, name, label));
        }
    }
    return {};
}

/// One site for the hosts that have the same paths.
ContainerSites sites_at(const std::set<RulePlace>& places, const Middlewares& middlewares,
                        const Router& router) {
    std::map<std::string, std::set<std::string>> paths_of;
    for (const auto& [host, path] : places) paths_of[host].insert(path);
    std::map<std::set<std::string>, std::vector<std::string>> hosts_of;
    for (const auto& [host, paths] : paths_of)
        hosts_of[paths.contains("") ? std::set<std::string>() : paths].push_back(host);
    std::vector<ContainerSite> sites;
    for (const auto& [paths, hosts] : hosts_of) {
        ContainerSite& site = sites.emplace_back(middlewares.site);
        site.keys["domains"] = hosts;
        if (!paths.empty()) site.keys["paths"] = paths;
        if (middlewares.stripped.empty()) continue;
        const auto is_stripped = [&](const std::string& path) {
            return std::ranges::any_of(middlewares.stripped, [&path](const std::string& prefix) {
                return trimmed(prefix, "/") == trimmed(path, "/");
            });
        };
        if (paths.empty() || !std::ranges::all_of(paths, is_stripped)) {
            return fail(
                router.prefix +
                "rule must have each prefix of its stripprefix as a PathPrefix, and no other");
        }
        site.keys["strip-prefix"] = true;
    }
    return sites;
}

ContainerSites sites_of_router(const Router& router, const Container& container,
                               std::span<const Container> all) {
    const bool is_tcp = router.prefix.starts_with("traefik.tcp.");
    for (const auto& [key, value] : router.labels) {
        const bool is_known =
            is_any_of(key, {"rule", "entrypoints", "service", "priority", "tls", "tls.certresolver",
                            is_tcp ? "tls.passthrough" : "middlewares"}) ||
            key.starts_with("tls.domains") || key.starts_with("observability.");
        if (!is_known) return unsupported_label(router.prefix + key);
    }
    if (is_tcp && !is_label_true(label_at(router.labels, "tls.passthrough")))
        return unsupported_label(router.prefix + "rule");
    const auto places = parse_rule(label_at(router.labels, "rule"));
    if (!places) return fail(router.prefix + "rule " + places.error().message);
    Result<Middlewares> middlewares =
        read_middlewares(label_at(router.labels, "middlewares"), container, all);
    const Result<bool> plain = is_plain(router, container);
    if (!middlewares || !plain) return tl::unexpected(plain ? middlewares.error() : plain.error());
    if (*plain && middlewares->redirects_to_tls) return {};  // The balancer does that.
    ContainerSite& site = middlewares->site;
    site.usual = UsualPort::Lowest;
    if (*plain) site.keys["listen-port"] = "80";
    if (is_tcp) site.keys["tls-passthrough"] = true;
    return read_service(router, container, site).and_then([&] {
        return sites_at(*places, *middlewares, router);
    });
}

/// `plain`: what is_plain() returns.
std::set<std::uint16_t> ports_of(const Router& router, const Container& container, bool plain) {
    if (plain) return {80};
    std::set<std::uint16_t> ports = {
        parse_port(label_at(container.labels, "scrimplb.listen-port")).value_or(443)};
    const auto names = label_words(lower(label_at(router.labels, "entrypoints")));
    const auto is_web = [](const std::string& name) { return is_any_of(name, {"web", "http"}); };
    if (!asks_for_tls(router) && (names.empty() || std::ranges::any_of(names, is_web)))
        ports.insert(80);
    return ports;
}

/// Nothing if the router only redirects to TLS.
std::optional<ForeignRoute> route_of(const Router& router, const Container& container,
                                     std::span<const Container> all) {
    const std::string rule = label_at(router.labels, "rule");
    const std::string names = label_at(router.labels, "middlewares");
    const Result<bool> plain = is_plain(router, container);
    const Middlewares read = read_middlewares(names, container, all).value_or(Middlewares());
    if (plain.value_or(false) && read.redirects_to_tls) return std::nullopt;
    const std::int64_t priority =
        ascii::parse_integer<std::int64_t>(trimmed(label_at(router.labels, "priority"), "\"'+"))
            .value_or(0);
    ForeignRoute route{.is_exact = plain && parse_rule(rule),
                       .ports = ports_of(router, container, plain.value_or(false)),
                       .priority = priority != 0 ? priority : std::ssize(rule),
                       .guards = middleware_guards(names, container, all)};
    for (ForeignGuard& guard : route.guards) guard.value = value_at(read.site.keys, guard.key);
    const auto add = [&](const char* label, const char* key) {
        route.guards.push_back({.label = router.prefix + label, .key = key, .is_local = true});
    };
    if (!plain) add("entrypoints", "allow");
    if (!is_any_of(label_at(router.labels, "tls.options"), {"", "default"}) &&
        !container.labels.contains("scrimplb.client-ca")) {
        add("tls.options", "");
    }
    const Result<RuleOutline> outline = outline_rule(rule);
    if (outline) route.places = outline->places;
    if (outline && outline->has_client_ip) add("rule", "allow");
    if (outline && outline->has_condition) add("rule", "");
    // Traefik sent no request for another container's application through such a router.
    const std::string enable = label_at(container.labels, "traefik.enable");
    if (!outline || label_at(router.labels, "service").ends_with("api@internal") ||
        (!enable.empty() && !is_label_true(enable))) {
        for (ForeignGuard& guard : route.guards) guard.is_local = true;
    }
    return route;
}

std::vector<Router> routers_of(const Container& container) {
    std::vector<Router> routers;
    for (const std::string kind : {"traefik.http.", "traefik.tcp."}) {
        for (const auto& [name, its] : named_below(container.labels, kind + "routers."))
            routers.push_back({fmt::format("{}routers.{}.", kind, name), its, kind + "services."});
    }
    return routers;
}

}  // namespace

std::vector<ForeignRoute> traefik_routes(const Container& container,
                                         std::span<const Container> all) {
    std::vector<ForeignRoute> routes;
    for (const Router& router : routers_of(container)) {
        if (auto route = route_of(router, container, all)) routes.push_back(*std::move(route));
    }
    // Of Traefik 1.
    for (const auto& [label, value] : labels_below(container.labels, "traefik.")) {
        for (const auto& [words, key] : {std::pair("frontend.auth.basic", "basic-auth"),
                                         std::pair("frontend.auth.digest", "basic-auth"),
                                         std::pair("frontend.auth.forward", "forward-auth"),
                                         std::pair("frontend.whitelist", "allow")}) {
            if (label.find(words) == std::string::npos) continue;
            routes.emplace_back().guards.push_back(
                {.label = "traefik." + label, .key = key, .is_local = true});
        }
    }
    return routes;
}

ContainerSites traefik_sites(const Container& container, std::span<const Container> all) {
    const Labels labels = labels_below(container.labels, "traefik.");
    if (labels.contains("enable") && !is_label_true(labels.at("enable"))) return {};
    for (const auto& [key, value] : labels) {
        const bool is_known =
            key == "enable" ||
            std::ranges::any_of(
                std::initializer_list<std::string_view>{"docker.", "constraint", "http.routers.",
                                                        "http.services.", "http.middlewares.",
                                                        "tcp.routers.", "tcp.services."},
                [&label = key](std::string_view prefix) { return label.starts_with(prefix); });
        if (!is_known) return unsupported_label("traefik." + key);
    }
    std::vector<ContainerSite> sites;
    for (const Router& router : routers_of(container)) {
        const ContainerSites some = sites_of_router(router, container, all);
        if (!some) return some;
        sites.insert(sites.end(), some->begin(), some->end());
    }
    // Most such routers are redirected by their entry point, and have none of the site's guards.
    std::set<Json> secured;
    for (const ContainerSite& site : sites) {
        if (!site.keys.contains("listen-port"))
            secured.insert(site.keys["domains"].begin(), site.keys["domains"].end());
    }
    std::erase_if(sites, [&secured](const ContainerSite& site) {
        return site.keys.contains("listen-port") &&
               std::ranges::any_of(site.keys["domains"],
                                   [&](const Json& domain) { return secured.contains(domain); });
    });
    const bool wants_site =
        labels.contains("enable") && labels_below(labels, "http.middlewares.").empty();
    if (sites.empty() && wants_site)
        return fail("traefik.enable is true, but no router has a rule; add scrimplb.domains");
    return sites;
}

}  // namespace scrimp::service

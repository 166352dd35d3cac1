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
#include "base/replace.h"
#include "base/strings.h"
#include "plan/containers/definitions.h"
#include "plan/containers/entry_points.h"
#include "plan/containers/middlewares.h"
#include "plan/containers/rule.h"
#include "plan/containers/translated_site.h"
#include "text/json_fields.h"

namespace scrimp::plan {
namespace {

struct Router {
    std::string prefix;  ///< Of its labels.
    Labels labels;
    std::string services;  ///< The prefix of the labels of its kind's services.
    EntryPoints entry;
};

bool is_private(const Router& router, const Container& container) {
    return !router.entry.private_name.empty() && !container.labels.contains("scrimplb.listen-port");
}

/// Options of TLS that are not known may ask clients for a certificate.
bool may_verify_clients(const Router& router, const Container& container,
                        std::span<const Container> all) {
    if (!router.entry.has_tls || container.labels.contains("scrimplb.client-ca")) return false;
    std::string name = lower(router.entry.tls_options);
    name = name.empty() ? "default" : name.substr(0, name.find('@'));
    const auto options = find_in_dynamic_files("tls.options." + name + ".", all, "");
    return !options || (options->empty() && name != "default") ||
           !labels_below(*options, "clientauth").empty();
}

std::string provider_setting(const Labels& settings, const std::string& key) {
    const std::string docker = "providers.docker." + key;
    return label_at(settings, settings.contains(docker) ? docker : "providers.swarm." + key);
}

/// The name that Traefik gives the container's service, unless a label names one.
std::string default_name(const Container& container) {
    std::string name = container.service.empty() ? container.name
                       : container.swarm_service.empty()
                           ? container.service + "-" + container.project
                           : container.project + "-" + container.service;
    std::ranges::replace_if(name, [](char c) { return !ascii::is_alphanumeric_or("", c); }, '-');
    return lower(name);
}

std::string default_rule(const Container& container, const Labels& settings) {
    std::string rule = provider_setting(settings, "defaultrule");
    std::erase(rule, ' ');
    replace_all(rule, "{{normalize.Name}}", default_name(container));
    replace_all(rule, "{{.ContainerName}}", container.name);
    replace_all(rule, R"({{index.Labels"com.docker.compose.service"}})", container.service);
    return rule;
}

/// Fails if Traefik's own settings leave the container out, or may.
Result<void> check_exposed(const Container& container, const Labels& settings) {
    if (is_label_true(label_at(container.labels, "scrimplb.enable"))) return {};
    const std::string remedy = "; add the label scrimplb.enable, true or false";
    const std::string by_default = provider_setting(settings, "exposedbydefault");
    if (!by_default.empty() && !is_label_true(by_default) &&
        !container.labels.contains("traefik.enable"))
        return fail("Traefik has exposedByDefault=false, and traefik.enable is missing" + remedy);
    std::string constraints = lower(provider_setting(settings, "constraints"));
    std::erase(constraints, ' ');
    const auto fulfils = [&](const auto& label) {
        return constraints == fmt::format("label(`{}`,`{}`)", label.first, lower(label.second));
    };
    if (constraints.empty() || std::ranges::any_of(container.labels, fulfils)) return {};
    return fail("Traefik's constraints may exclude this container" + remedy);
}

/// Whether the label names a transport that only does what the balancer does by default.
bool skips_verification(std::string_view key, const std::string& value,
                        std::span<const Container> all) {
    if (key != "serverstransport") return false;
    const std::string name = lower(value.substr(0, value.find('@')));
    return find_in_dynamic_files("http.serverstransports." + name + ".", all, "") ==
           Labels{{"insecureskipverify", "true"}};
}

Result<void> read_service(const Router& router, const Container& container,
                          std::span<const Container> all, TranslatedSite& site) {
    const std::map<std::string, Labels> services = named_below(container.labels, router.services);
    std::string name = lower(label_at(router.labels, "service"));
    name = name.substr(0, std::min(name.find("@docker"), name.find("@swarm")));
    if (services.empty() && (name.empty() || name == default_name(container))) return {};
    if (name.empty() && services.size() == 1) name = services.begin()->first;
    if (!services.contains(name)) {
        return fail(router.prefix + "service must name a service in this container's labels");
    }
    for (const auto& [label, value] : services.at(name)) {
        std::string_view key = label;
        skip(key, "loadbalancer.");
        if (key == "server.port") {
            site.port.number = value;
        } else if (key == "server.scheme") {
            site.protocol = lower(value) == "h2c" ? "grpc" : value;
        } else if (key == "sticky.cookie.name") {
            site.options["sticky-cookie"] = value;
        } else if (key.starts_with("sticky")) {
            if (!key.ends_with("cookie") || is_label_true(value))
                site.options.emplace("sticky-cookie", "backend");
        } else if (is_any_of(key,
                             {"healthcheck.path", "healthcheck.interval", "healthcheck.timeout"})) {
            site.options["health-check"][std::string(key.substr(key.find('.') + 1))] = value;
        } else if (key != "responseforwarding.flushinterval" &&
                   !skips_verification(key, value, all) &&
                   (key != "passhostheader" || !is_label_true(value))) {
            return unsupported_label(fmt::format("{}{}.{}", router.services, name, label));
        }
    }
    return {};
}

/// To TLS, which the balancer does anyway.
bool only_redirects(const Router& router, const Middlewares& middlewares) {
    return !router.entry.has_tls && (!router.entry.has_plain || middlewares.redirects_to_tls);
}

/// `secured`: the hosts of the container's routers with TLS. Most plain routers for these are
/// redirected by their entry point, and have none of the site's guards.
TranslatedSites sites_of_router(const Router& router, const std::set<std::string>& secured,
                                const Container& container, std::span<const Container> all) {
    const bool is_tcp = router.prefix.starts_with("traefik.tcp.");
    for (const auto& [key, value] : router.labels) {
        const bool is_known = is_any_of(key, {"rule", "entrypoints", "service", "priority", "tls",
                                              "tls.certresolver", "tls.options", "rulesyntax",
                                              is_tcp ? "tls.passthrough" : "middlewares"}) ||
                              key.starts_with("tls.domains") || key.starts_with("observability.");
        if (!is_known) return unsupported_label(router.prefix + key);
    }
    if (is_tcp && !is_label_true(label_at(router.labels, "tls.passthrough")))
        return unsupported_label(router.prefix + "rule");
    auto places = parse_rule(label_at(router.labels, "rule"));
    if (!places) return fail(router.prefix + "rule " + places.error().message);
    if (!router.entry.has_tls) {
        std::erase_if(*places,
                      [&secured](const RulePlace& each) { return secured.contains(each.host); });
    }
    if (places->empty()) return {};
    if (is_private(router, container)) {
        return fail(router.prefix + "entrypoints: " + in_quotes(router.entry.private_name) +
                    " may be a private entry point; add the label scrimplb.listen-port, and also "
                    "scrimplb.allow if it is private");
    }
    if (!is_tcp && may_verify_clients(router, container, all)) {
        return fail(fmt::format(
            "{}tls.options may require client certificates (mTLS). If so, add the label "
            "scrimplb.client-ca; otherwise copy the file that defines these TLS options to {}",
            router.prefix, given_folder));
    }
    Result<Middlewares> middlewares = read_middlewares(router.entry.middlewares, container, all);
    if (!middlewares) return tl::unexpected(middlewares.error());
    if (only_redirects(router, *middlewares)) return {};
    TranslatedSite& site = middlewares->site;
    site.port.usual = UsualPort::Lowest;
    if (!router.entry.has_tls) site.site.scheme = service::Scheme::Http;
    site.is_plain_too = router.entry.has_plain && !middlewares->redirects_to_tls;
    if (is_tcp) site.options["tls-passthrough"] = true;
    return read_service(router, container, all, site).and_then([&] {
        return sites_at(*places, *middlewares);
    });
}

std::set<std::uint16_t> ports_of(const Router& router, const Container& container) {
    std::set<std::uint16_t> ports;
    if (router.entry.has_plain) ports.insert(80);
    if (router.entry.has_tls)
        ports.insert(parse_port(label_at(container.labels, "scrimplb.listen-port")).value_or(443));
    return ports;
}

/// Nothing if the router only redirects to TLS.
std::optional<ForeignRoute> route_of(const Router& router, const Container& container,
                                     std::span<const Container> all) {
    const std::string rule = label_at(router.labels, "rule");
    const std::string& names = router.entry.middlewares;
    const Middlewares read = read_middlewares(names, container, all).value_or(Middlewares());
    if (only_redirects(router, read)) return std::nullopt;
    ForeignRoute route{.is_exact = !is_private(router, container) && parse_rule(rule),
                       .ports = ports_of(router, container),
                       .priority = router_priority(router.labels),
                       .guards = middleware_guards(names, container, all)};
    if (router.entry.private_name.empty())
        route.unpublished_entry_point = router.entry.unpublished_name;
    const Json keys = read.site.keys();
    for (ForeignGuard& guard : route.guards) guard.value = value_at(keys, guard.key);
    const auto add = [&](const char* label, const char* key) {
        route.guards.push_back({.label = router.prefix + label, .key = key, .is_local = true});
    };
    if (is_private(router, container)) add("entrypoints", "allow");
    if (!router.labels.contains("tls.passthrough") && may_verify_clients(router, container, all))
        add("tls.options", "");
    const Result<RuleOutline> outline = outline_rule(rule);
    if (outline) route.places = outline->places;
    if (lower(rule).find("pathprefix") != std::string::npos) {
        for (const RulePlace& each : route.places) {
            if (!each.path.empty() && !each.path.ends_with('/')) route.partial_places.insert(each);
        }
    }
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

/// Two routers may have one site, with and without TLS.
void add_site(std::vector<TranslatedSite>& sites, const TranslatedSite& site) {
    const auto is_same = [&site](TranslatedSite each) {
        each.is_plain_too = site.is_plain_too;
        return each == site;
    };
    const auto same = std::ranges::find_if(sites, is_same);
    if (same == sites.end()) return sites.push_back(site);
    same->is_plain_too = false;
}

/// `key` follows "traefik.". Beside a router, Traefik ignores all but the labels of its protocols.
bool is_unsupported(std::string_view key, bool has_router) {
    const std::string_view root = take_until(key, '.');
    const std::string_view section = take_until(key, '.');
    if (root == "http" || root == "tcp")
        return !is_any_of(section, {"routers", "services", "middlewares"});
    if (root == "udp") return section != "services";
    return !has_router && !is_any_of(root, {"enable", "docker", "swarm", "tls"}) &&
           !root.starts_with("constraint");
}

std::vector<Router> routers_of(const Container& container, std::span<const Container> all) {
    if (labels_below(container.labels, "traefik.").empty()) return {};
    const Labels settings = find_static_settings(all).value_or(Labels());
    const std::string rule = default_rule(container, settings);
    std::vector<Router> routers;
    for (const std::string kind : {"traefik.tcp.", "traefik.http."}) {
        const bool is_http = kind == "traefik.http.";
        std::map<std::string, Labels> named = named_below(container.labels, kind + "routers.");
        if (is_http && routers.empty() && named.empty() && !rule.empty() &&
            container.labels.contains("traefik.enable"))
            named[default_name(container)];
        for (auto& [name, its] : named) {
            if (!rule.empty()) its.emplace("rule", rule);
            EntryPoints entry = entry_points_of(its, settings, all);
            if (!is_http) entry.middlewares = label_at(its, "middlewares");
            routers.push_back({fmt::format("{}routers.{}.", kind, name), its, kind + "services.",
                               std::move(entry)});
        }
    }
    return routers;
}

}  // namespace

std::vector<ForeignRoute> traefik_routes(const Container& container,
                                         std::span<const Container> all) {
    std::vector<ForeignRoute> routes;
    for (const Router& router : routers_of(container, all)) {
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

TranslatedSites traefik_sites(const Container& container, std::span<const Container> all) {
    const Labels labels = labels_below(container.labels, "traefik.");
    if (labels.contains("enable") && !is_label_true(labels.at("enable"))) return {};
    const std::vector<Router> routers = routers_of(container, all);
    for (const auto& [key, value] : labels) {
        if (is_unsupported(key, !routers.empty())) return unsupported_label("traefik." + key);
    }
    if (!routers.empty()) {
        const auto exposed = find_static_settings(all).and_then(
            [&](const Labels& settings) { return check_exposed(container, settings); });
        if (!exposed) return tl::unexpected(exposed.error());
    }
    std::set<std::string> secured;
    for (const Router& router : routers) {
        if (!router.entry.has_tls) continue;
        for (const RulePlace& each :
             parse_rule(label_at(router.labels, "rule")).value_or(std::set<RulePlace>()))
            secured.insert(each.host);
    }
    std::vector<TranslatedSite> sites;
    for (const Router& router : routers) {
        const TranslatedSites some = sites_of_router(router, secured, container, all);
        if (!some) return some;
        for (const TranslatedSite& site : *some) add_site(sites, site);
    }
    if (sites.empty() && !routers.empty()) {
        return fail(
            routers.front().prefix +
            "entrypoints lists only entry points that redirect; add an entry point with TLS");
    }
    const bool wants_site =
        labels.contains("enable") && labels_below(labels, "http.middlewares.").empty();
    if (sites.empty() && wants_site)
        return fail("traefik.enable is true, but no router has a rule; add scrimplb.domains");
    return sites;
}

}  // namespace scrimp::plan

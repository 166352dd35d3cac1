#include "plan/containers/sites.h"

#include <algorithm>
#include <map>
#include <utility>

#include "base/endpoint.h"
#include "base/lines.h"
#include "base/strings.h"
#include "service/application/application.h"
#include "service/application/option_rows.h"
#include "text/canonical.h"
#include "text/edited_text.h"
#include "text/json_fields.h"

namespace scrimp::plan {
namespace {

constexpr std::string_view own_prefix = "scrimplb.";

/// `KEY=TEXT`, `KEY=JSON`, or `KEY.MEMBER=TEXT` for an object.
Result<void> add_own_label(ContainerSite& site, const std::string& label,
                           const std::string& value) {
    std::string_view member = label;
    std::string key(take_until(member, '.'));
    if (key == "domain") key = "domains";
    if (key == "port" || key == "application-port") {
        site.port.number = value;
    } else if (!member.empty()) {
        if (!site.keys[key].is_object()) site.keys[key] = Json::object();
        site.keys[key][std::string(member)] = value.empty() ? Json() : Json(value);
    } else if (value.starts_with('{') || (value.starts_with('[') && value.ends_with(']'))) {
        const Result<Json> parsed = parse_edited_json(value);
        if (!parsed) return fail(std::string(own_prefix) + label + ": " + parsed.error().message);
        site.keys[key] = *parsed;
    } else {
        site.keys[key] = key == "basic-auth" ? Json(label_words(value)) : Json(value);
    }
    if (site.inherited.is_object()) site.inherited.erase(key);
    // Another member, such as its path, leaves the login service as it is.
    if (key == "forward-auth" && (member.empty() || member == "application"))
        site.login_port.clear();
    return {};
}

/// By the name in `scrimplb.NAME.domains`. All others are under the empty name.
std::map<std::string, Labels> own_labels(const Labels& all) {
    const Labels own = labels_below(all, own_prefix);
    std::map<std::string, Labels> sites = {{"", {}}};
    for (const auto& [label, value] : own) {
        const std::string first = label.substr(0, label.find('.'));
        if (label != first &&
            (own.contains(first + ".domains") || own.contains(first + ".domain"))) {
            sites[first][label.substr(first.size() + 1)] = value;
        } else if (label != "enable") {
            sites[""][label] = value;
        }
    }
    return sites;
}

bool has_other_proxy_only(std::span<const Container> all) {
    const auto count = [all](ProxyKind kind) {
        return std::ranges::count(all, kind, [](const Container& each) { return each.proxy.kind; });
    };
    return count(ProxyKind::NginxProxy) == 0 && count(ProxyKind::None) < std::ssize(all);
}

TranslatedSites translated_sites(const Container& container, std::span<const Container> all) {
    TranslatedSites traefik = traefik_sites(container, all);
    if (!traefik) return traefik;
    TranslatedSites caddy = caddy_sites(container, all);
    if (caddy && !caddy->empty() && !traefik->empty()) {
        return fail(
            "it has labels for two proxies; configure the site with scrimplb.domains and other "
            "scrimplb.* labels");
    }
    if (!caddy || !caddy->empty()) return caddy;
    if (!traefik->empty()) return traefik;
    // Some images, such as Pi-hole's, read VIRTUAL_HOST themselves.
    TranslatedSites sites = nginx_proxy_sites(container.labels, all);
    if (sites && !sites->empty() && !is_label_true(label_at(container.labels, "scrimplb.enable")) &&
        has_other_proxy_only(all)) {
        return fail(
            "it has VIRTUAL_HOST, which this machine's proxy does not read; add the label "
            "scrimplb.enable, true or false");
    }
    return sites;
}

ContainerSites foreign_sites(const Container& container, std::span<const Container> all) {
    return translated_sites(container, all).map([](const std::vector<TranslatedSite>& translated) {
        std::vector<ContainerSite> sites;
        sites.reserve(translated.size());
        for (const TranslatedSite& each : translated) {
            const Json keys = each.keys();
            sites.push_back({.keys = keys,
                             .port = each.port,
                             .login_port = each.auth ? each.auth->port : "",
                             .inherited = keys,
                             .is_plain_too = each.is_plain_too,
                             .omitted_headers = each.omitted_headers});
        }
        return sites;
    });
}

bool is_http_site(const ContainerSite& site) {
    const auto protocol = service::parse_protocol(trimmed(string_at(site.keys, "protocol")));
    const bool passes_tls = value_at(site.keys, "tls-passthrough") == Json(true) ||
                            is_label_true(string_at(site.keys, "tls-passthrough"));
    return !passes_tls && !(protocol && service::is_stream(*protocol));
}

/// A label for the whole container is meant for its HTTP sites if only they can use it. A guard is
/// kept, so that the site is rejected instead of being served without it.
void remove_inherited_http_options(ContainerSite& site, const Labels& common, const Labels& named) {
    const auto is_removable = [](const auto& row) {
        // No other site inherits `paths`, so it can only be meant for this one.
        return row.applies.protocols == service::Protocols::Http && !row.is_guard &&
               row.key != service::option_key::paths;
    };
    for (const std::string_view option : service::keys_where(is_removable)) {
        const std::string key(option);
        const auto sets_key = [&key](const Labels& labels) {
            return labels.contains(key) || !labels_below(labels, key + ".").empty();
        };
        if (sets_key(common) && !sets_key(named)) site.keys.erase(key);
    }
    const Json& check = value_at(site.keys, "health-check");
    const bool has_own_check =
        named.contains("health-check") || !labels_below(named, "health-check.").empty();
    const bool requests_path = trimmed(string_at(site.keys, "health-check")).starts_with('/') ||
                               (check.contains("path") && !check.contains("port"));
    if (requests_path && !has_own_check) site.keys.erase("health-check");
}

bool has_domain_label(const Labels& labels) {
    return labels.contains("domains") || labels.contains("domain");
}

}  // namespace

bool is_disabled(const Container& container) {
    const std::string enable = label_at(container.labels, "scrimplb.enable");
    return !enable.empty() && !is_label_true(enable);
}

bool has_only_foreign_sites(const Container& container, std::span<const Container> all) {
    const std::map<std::string, Labels> own = own_labels(container.labels);
    if (container.status == removed_status || own.size() > 1 || has_domain_label(own.at("")) ||
        is_label_true(label_at(container.labels, "scrimplb.enable")))
        return false;
    const TranslatedSites sites = translated_sites(container, all);
    return !sites || !sites->empty();
}

ContainerSites sites_of(const Container& container, std::span<const Container> all) {
    if (container.status == removed_status || is_disabled(container)) return {};
    if (container.labels.empty() && !container.fault.empty()) return fail(container.fault);
    const std::map<std::string, Labels> own = own_labels(container.labels);
    const Labels& common = own.at("");
    ContainerSites sites = has_domain_label(common) ? std::vector<ContainerSite>(1)
                           : own.size() > 1         ? ContainerSites()
                                                    : foreign_sites(container, all);
    if (!sites) return sites;
    Result<void> added;
    const auto add = [&added](ContainerSite& site, const Labels& labels, bool is_first) {
        for (const auto& [label, value] : labels) {
            const bool is_of_one =
                label == "name" || label == "paths" || label.starts_with("domain");
            if (added && (is_first || !is_of_one)) added = add_own_label(site, label, value);
        }
    };
    for (ContainerSite& site : *sites) add(site, common, &site == &sites->front());
    std::vector<Labels> named(sites->size());  // The labels of each single site.
    for (const auto& [name, labels] : own) {
        if (name.empty()) continue;
        named.push_back(labels);
        add(sites->emplace_back(), common, false);
        add(sites->back(), labels, true);
    }
    if (!added) return tl::unexpected(added.error());
    const bool has_http_site = std::ranges::any_of(*sites, is_http_site);
    for (std::size_t i = 0; has_http_site && i < sites->size(); ++i) {
        if (!is_http_site((*sites)[i]))
            remove_inherited_http_options((*sites)[i], common, named[i]);
    }
    if (sites->empty() && !common.empty())
        return fail("scrimplb.domains is missing; add that label");
    if (!sites->empty() && !container.typo.empty()) return fail(container.typo);
    return sites;
}

Result<std::string> inner_port(const ContainerSite& site, const Container& container) {
    const std::string kind = lower(string_at(site.keys, "protocol")) == "udp" ? "/udp" : "/tcp";
    if (!site.port.number.empty()) {
        const auto port = canonical::port(site.port.number).and_then(read_port);
        return port ? Result<std::string>(std::to_string(*port) + kind)
                    : fail("has a wrong port: " + port.error().message);
    }
    const std::set<std::uint16_t>& exposed = container.exposed;
    if (exposed.size() == 1 || (site.port.usual == UsualPort::Lowest && !exposed.empty())) {
        return std::to_string(*exposed.begin()) + kind;
    }
    if (site.port.usual == UsualPort::Http) return "80/tcp";
    if (container.network.published.size() == 1) return container.network.published.begin()->first;
    return fail(std::string(exposed.empty() ? "exposes no port" : "has several ports") +
                ": name one, as in the label scrimplb.port=8080");
}

}  // namespace scrimp::plan

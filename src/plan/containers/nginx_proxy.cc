// The variables of nginx-proxy, and the files that it has for a host.
#include <algorithm>
#include <map>

#include <fmt/format.h>

#include "base/endpoint.h"
#include "base/strings.h"
#include "plan/containers/definitions.h"
#include "plan/containers/foreign_guards.h"
#include "plan/containers/translated_site.h"
#include "text/json_fields.h"

namespace scrimp::plan {
namespace {

constexpr const char* verify_client_label = "com.github.nginx-proxy.nginx-proxy.ssl_verify_client";

std::string variable_of(const Labels& labels, const std::string& name) {
    return std::string(trimmed(label_at(labels, "env." + name), "\"'"));
}

bool is_internal(const Labels& labels) {
    return labels.contains("env.network_access") &&
           lower(variable_of(labels, "network_access")) != "external";
}

/// By host and path: `port`, `proto` and `dest`, as VIRTUAL_HOST_MULTIPORTS has them. In the order
/// of VIRTUAL_HOST, whose first host names the application.
std::vector<std::pair<std::string, Json>> virtual_hosts(const Labels& labels) {
    std::vector<std::pair<std::string, Json>> hosts;
    if (labels.contains(multiports_label)) {
        const Json all = Json::parse(label_at(labels, multiports_label), nullptr, false);
        if (!all.is_object()) return hosts;
        for (const auto& each : all.items()) {
            const bool has_paths = each.value().is_object() && !each.value().empty();
            hosts.emplace_back(lower(each.key()), has_paths ? each.value() : Json{{"", nullptr}});
        }
        return hosts;
    }
    Json place;
    for (const std::string key : {"port", "proto", "dest"})
        place[key] = variable_of(labels, "virtual_" + key);
    for (const std::string& host : label_words(lower(variable_of(labels, "virtual_host"))))
        hosts.emplace_back(host, Json::object({{variable_of(labels, "virtual_path"), place}}));
    return hosts;
}

/// By the rest of their names. Of two nginx-proxies, the files of both count.
Labels files_beginning(const std::string& name, std::span<const Container> all) {
    Labels files;
    for (const Container& each : all) files.merge(labels_below(each.proxy.nginx.files, name));
    return files;
}

std::vector<ForeignGuard> guards_in_files(const std::string& host, std::span<const Container> all) {
    std::vector<ForeignGuard> guards;
    const auto add = [&](const std::string& name, const char* key, std::string_view words) {
        for (const auto& [rest, text] : files_beginning(name, all)) {
            if ((rest.empty() || rest.starts_with('_')) &&
                ("," + text).find(words) != std::string::npos) {
                guards.push_back({.label = fmt::format("nginx-proxy's {}{}", name, rest),
                                  .key = key,
                                  .is_local = true});
            }
        }
    };
    add("htpasswd/" + host, "basic-auth", "");
    add("certs/" + host + ".ca.crt", "client-ca", "");
    add("certs/ca.crt", "client-ca", "");
    for (const std::string& name : {"vhost.d/" + host, std::string("vhost.d/default")}) {
        add(name, "allow", "deny ");
        add(name, "basic-auth", "auth_basic_user_file ");
        add(name, "forward-auth", "auth_request /");
    }
    return guards;
}

bool has_certificate(const Labels& labels, const std::string& host,
                     std::span<const Container> all) {
    return labels.contains("env.letsencrypt_host") || labels.contains("env.acme_host") ||
           labels.contains("env.cert_name") ||
           !files_beginning("certs/" + host + ".crt", all).empty() ||
           !files_beginning("certs/" + host.substr(host.find('.') + 1) + ".crt", all).empty();
}

Result<TranslatedSite> virtual_site(const Labels& labels, const std::string& path,
                                    const Json& place) {
    TranslatedSite site{.port = {string_at(place, "port"), UsualPort::Http},
                        .protocol = string_at(place, "proto")};
    if (!path.empty()) site.paths = {path};
    if (const std::string destination = string_at(place, "dest");
        !destination.empty() && destination != path) {
        if (destination != "/") return unsupported_label("VIRTUAL_DEST");
        site.strips_prefix = !path.empty();
    }
    if (lower(variable_of(labels, "hsts")) == "off") site.options["hsts"] = false;
    if (const std::string port = variable_of(labels, "external_https_port"); !port.empty()) {
        const auto number = parse_port(trimmed(port));
        if (!number) return unsupported_label("EXTERNAL_HTTPS_PORT");
        site.site.port = *number;
    }
    return site;
}

/// Hosts with the same settings share a site.
void add_host(std::vector<TranslatedSite>& sites, const TranslatedSite& site,
              const std::string& host) {
    const auto is_same = [&site](TranslatedSite each) {
        each.site.domains.clear();
        return each == site;
    };
    const auto same = std::ranges::find_if(sites, is_same);
    (same == sites.end() ? sites.emplace_back(site) : *same).site.domains.push_back(host);
}

}  // namespace

std::vector<std::string> nginx_proxy_hosts(const Labels& labels) {
    const auto places = virtual_hosts(labels);
    std::vector<std::string> hosts;
    hosts.reserve(places.size());
    for (const auto& [host, paths] : places) hosts.push_back(host);
    return hosts;
}

std::vector<ForeignRoute> nginx_proxy_routes(const Labels& labels, std::span<const Container> all) {
    std::vector<ForeignRoute> routes;
    for (const auto& [host, paths] : virtual_hosts(labels)) {
        ForeignRoute& route = routes.emplace_back(ForeignRoute{
            .places = {{host, ""}}, .is_exact = true, .guards = guards_in_files(host, all)});
        if (is_internal(labels))
            route.guards.push_back({.label = "NETWORK_ACCESS", .key = "allow", .is_local = true});
        if (labels.contains(verify_client_label)) {
            route.guards.push_back(
                {.label = verify_client_label, .key = "client-ca", .is_local = true});
        }
    }
    const auto is_open = [](const ForeignRoute& each) { return each.guards.empty(); };
    return std::ranges::all_of(routes, is_open) ? std::vector<ForeignRoute>() : routes;
}

TranslatedSites nginx_proxy_sites(const Labels& labels, std::span<const Container> all) {
    const auto hosts = virtual_hosts(labels);
    if (hosts.empty() && !labels.contains(multiports_label)) return {};
    if (hosts.empty() || hosts.size() > rule_places_max)
        return unsupported_label("VIRTUAL_HOST_MULTIPORTS");
    if (is_internal(labels) && !labels.contains("scrimplb.allow")) {
        return fail(
            "NETWORK_ACCESS does not specify the allowed networks; list them in the label "
            "scrimplb.allow");
    }
    std::string method = lower(variable_of(labels, "https_method"));
    if (method.empty()) method = lower(find_https_method(all));
    std::vector<TranslatedSite> sites;
    for (const auto& [host, paths] : hosts) {
        // With files for single paths, guards_in_files() has the container refused.
        const auto users = label_words(label_at(files_beginning("htpasswd/" + host, all), ""));
        const bool has_users =
            !users.empty() && files_beginning("htpasswd/" + host + "_", all).empty();
        for (const auto& each : paths.items()) {
            Result<TranslatedSite> site = virtual_site(labels, each.key(), each.value());
            if (!site) return tl::unexpected(site.error());
            if (has_users) site->users = users;
            site->is_plain_too = method.empty() && !has_certificate(labels, host, all);
            if (method != "nohttps") add_host(sites, *site, host);
            site->site = {.scheme = service::Scheme::Http};
            if (method == "nohttps" || method == "noredirect") add_host(sites, *site, host);
        }
    }
    return sites;
}

}  // namespace scrimp::plan

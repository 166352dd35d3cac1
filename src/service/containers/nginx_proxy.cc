// The variables of nginx-proxy, and the files that it has for a host.
#include <algorithm>
#include <map>

#include <fmt/format.h>

#include "base/strings.h"
#include "service/containers/foreign_guards.h"
#include "service/containers/old_proxy.h"
#include "service/containers/sites.h"
#include "text/json_fields.h"

namespace scrimp::service {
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
    for (const Container& each : all)
        files.merge(labels_below(each.labels, defined::in_file + name));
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

Result<ContainerSite> virtual_site(const Labels& labels, const std::string& path,
                                   const Json& place) {
    ContainerSite site{.port = string_at(place, "port"), .usual = UsualPort::Http};
    if (!path.empty()) site.keys["paths"] = Json::array({path});
    if (const std::string protocol = string_at(place, "proto"); !protocol.empty())
        site.keys["protocol"] = protocol;
    if (const std::string destination = string_at(place, "dest");
        !destination.empty() && destination != path) {
        if (destination != "/") return unsupported_label("VIRTUAL_DEST");
        if (!path.empty()) site.keys["strip-prefix"] = true;
    }
    if (lower(variable_of(labels, "hsts")) == "off") site.keys["hsts"] = false;
    if (const std::string port = variable_of(labels, "external_https_port"); !port.empty())
        site.keys["listen-port"] = port;
    return site;
}

/// Hosts with the same settings share a site.
void add_host(std::vector<ContainerSite>& sites, const ContainerSite& site,
              const std::string& host) {
    const auto is_same = [&site](ContainerSite each) {
        each.keys.erase("domains");
        return each.keys == site.keys && each.port == site.port &&
               each.is_plain_too == site.is_plain_too;
    };
    const auto same = std::ranges::find_if(sites, is_same);
    (same == sites.end() ? sites.emplace_back(site) : *same).keys["domains"].push_back(host);
}

}  // namespace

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

ContainerSites nginx_proxy_sites(const Labels& labels, std::span<const Container> all) {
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
    if (method.empty()) {
        method =
            lower(label_at(find_definition("proxy.https_method", all, "").value_or(Labels()), ""));
    }
    std::vector<ContainerSite> sites;
    for (const auto& [host, paths] : hosts) {
        // With files for single paths, guards_in_files() has the container refused.
        const auto users = label_words(label_at(files_beginning("htpasswd/" + host, all), ""));
        const bool has_users =
            !users.empty() && files_beginning("htpasswd/" + host + "_", all).empty();
        for (const auto& each : paths.items()) {
            Result<ContainerSite> site = virtual_site(labels, each.key(), each.value());
            if (!site) return tl::unexpected(site.error());
            if (has_users) site->keys["basic-auth"] = users;
            site->is_plain_too = method.empty() && !has_certificate(labels, host, all);
            if (method != "nohttps") add_host(sites, *site, host);
            site->keys["listen-port"] = "80";
            if (method == "nohttps" || method == "noredirect") add_host(sites, *site, host);
        }
    }
    return sites;
}

}  // namespace scrimp::service

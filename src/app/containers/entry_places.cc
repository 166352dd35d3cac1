#include "app/containers/entry_places.h"

#include <algorithm>

#include "app/config/application_files.h"
#include "base/strings.h"
#include "service/acme/steps.h"
#include "service/application/option_values.h"
#include "service/application/options_json.h"
#include "text/json_fields.h"

namespace scrimp::app {
namespace {

constexpr std::uint16_t plain_port = 80;

/// "443 shop.example", for each domain.
std::vector<std::string> domains_with_port(const Json& keys) {
    std::vector<std::string> domains = texts_at(keys, "domains", service::domains_max);
    const std::uint16_t port = listen_port_in(keys);
    for (std::string& domain : domains) domain.insert(0, std::to_string(port) + " ");
    return domains;
}

/// What replicas have in common.
Json without_address(Json keys) {
    keys.erase("application-port");
    keys.erase(service::option_key::application_host);
    if (value_at(keys, "paths") == Json::array({"/"})) keys.erase("paths");
    return keys;
}

bool has_no_address(const Json& keys) {
    return value_at(keys, "application-port") == service::discard_port;
}

std::set<std::string> domains_on(std::uint16_t port, std::span<const ContainerEntry> entries) {
    std::set<std::string> domains;
    for (const ContainerEntry& entry : entries) {
        for (const Json& keys : entry.applications) {
            if (listen_port_in(keys) != port) continue;
            for (std::string& domain : texts_at(keys, "domains", service::domains_max))
                domains.insert(std::move(domain));
        }
    }
    return domains;
}

bool needs_tls(const Json& keys, const std::string& domain) {
    const bool has_login =
        keys.contains("basic-auth") || keys.contains("forward-auth") || keys.contains("share");
    return domain.starts_with('*') || keys.contains("listen-port") || keys.contains("client-ca") ||
           keys.contains("tls-passthrough") ||
           (keys.contains("protocol") && !string_at(keys, "protocol").starts_with("http")) ||
           (has_login && service::is_public_name(domain));
}

}  // namespace

std::uint16_t listen_port_in(const Json& keys) {
    return read_port(value_at(keys, "listen-port")).value_or(default_listen_port);
}

std::vector<std::string> paths_in(const Json& keys) {
    std::vector<std::string> paths = texts_at(keys, "paths", service::paths_max);
    if (paths.empty()) paths = {"/"};
    return paths;
}

std::set<std::string> places_of(const Json& keys) {
    const std::vector<std::string> paths = paths_in(keys);
    std::set<std::string> places;
    for (const std::string& domain : domains_with_port(keys)) {
        for (const std::string& path : paths)
            places.insert(domain + " " + std::string(trimmed(path, "/")));
    }
    return places;
}

void add_plain_sites(std::vector<ContainerEntry>& entries,
                     const std::map<std::string, std::set<std::string>>& wanted,
                     std::span<const ContainerEntry> before) {
    const auto is_wanted = [&wanted](const ContainerEntry& entry, const Json& keys) {
        return wanted.contains(entry.id) && wanted.at(entry.id).contains(string_at(keys, "name"));
    };
    std::set<std::string> left_out = domains_on(default_listen_port, before);
    for (const std::string& domain : domains_on(plain_port, before)) left_out.erase(domain);
    for (const ContainerEntry& entry : entries) {
        if (entry.removed_at != 0) continue;  // It keeps what it had.
        for (const Json& keys : entry.applications) {
            for (const std::string& domain : texts_at(keys, "domains", service::domains_max)) {
                if (!is_wanted(entry, keys) || needs_tls(keys, domain)) left_out.insert(domain);
            }
        }
    }
    for (ContainerEntry& entry : entries) {
        for (Json& keys : Json(entry.applications)) {
            std::vector<std::string> domains = texts_at(keys, "domains", service::domains_max);
            std::erase_if(domains,
                          [&left_out](const std::string& each) { return left_out.contains(each); });
            if (domains.empty() || !is_wanted(entry, keys)) continue;
            keys.update({{"name", name_for_domain(string_at(keys, "name") + "-80")},
                         {"domains", domains},
                         {"listen-port", plain_port}});
            entry.applications.push_back(std::move(keys));
        }
    }
}

void drop_replaced(std::vector<ContainerEntry>& entries) {
    std::set<Json> running;
    for (const ContainerEntry& entry : entries) {
        for (const Json& keys : entry.applications) {
            if (!has_no_address(keys)) running.insert(without_address(keys));
        }
    }
    std::set<std::string> later;  // Places and services.
    std::set<std::string> instances;
    for (ContainerEntry& entry : entries) {
        std::set<std::string> its = {entry.service};
        std::erase_if(entry.applications.get_ref<Json::array_t&>(), [&](const Json& keys) {
            const std::set<std::string> places = places_of(keys);
            its.insert(places.begin(), places.end());
            const bool is_replaced =
                later.contains(entry.service) || running.contains(without_address(keys)) ||
                std::ranges::all_of(places,
                                    [&later](const auto& place) { return later.contains(place); });
            if (is_replaced && has_no_address(keys) && entry.condition != service::Condition{})
                return true;
            const Json instance = {lower(string_at(keys, "name")),
                                   value_at(keys, "application-port"),
                                   value_at(keys, service::option_key::application_host)};
            return !instances.insert(instance.dump()).second;
        });
        if (entry.refusal.empty()) later.merge(its);
    }
}

void share_domains(std::vector<ContainerEntry>& entries) {
    std::set<std::string> divided;
    for (const ContainerEntry& entry : entries) {
        for (const Json& keys : entry.applications) {
            if (!without_address(keys).contains("paths")) continue;
            for (std::string& domain : domains_with_port(keys)) divided.insert(std::move(domain));
        }
    }
    for (ContainerEntry& entry : entries) {
        for (Json& keys : entry.applications) {
            const bool needs_all = keys.contains(service::option_key::client_ca) ||
                                   keys.contains(service::option_key::tls_passthrough);
            const auto is_divided = [&divided](const std::string& domain) {
                return divided.contains(domain);
            };
            if (!needs_all && std::ranges::any_of(domains_with_port(keys), is_divided))
                keys.emplace("paths", Json::array({"/"}));
        }
    }
}

}  // namespace scrimp::app

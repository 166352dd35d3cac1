#include "plan/containers/stored_definitions.h"

#include <algorithm>
#include <array>
#include <utility>

#include "base/endpoint.h"
#include "base/lines.h"
#include "plan/containers/definitions.h"

namespace scrimp::plan {
namespace {

/// In the order of ProxyKind.
constexpr auto stored_kinds =
    std::to_array<std::string_view>({"", "traefik", "nginx-proxy", "caddy"});

std::string stored_kind_of(const Container& container) {
    return std::string(stored_kinds.at(static_cast<std::size_t>(container.proxy.kind)));
}

/// The members that are stored as one entry. `proxy` may be const or not, here and below.
auto stored_texts(auto& proxy) {
    return std::array{std::pair("proxy.id", &proxy.container_id),
                      std::pair("proxy.https_method", &proxy.nginx.https_method),
                      std::pair("proxy.caddyfile", &proxy.caddy.caddyfile),
                      std::pair("static.fault", &proxy.traefik.static_error),
                      std::pair("file.fault", &proxy.traefik.dynamic_error)};
}

auto stored_flags(auto& proxy) {
    return std::array{std::pair("proxy.custom_image", &proxy.has_custom_image),
                      std::pair("proxy.unpublished", &proxy.is_unpublished),
                      std::pair("proxy.read_static", &proxy.traefik.has_read_static_file),
                      std::pair("proxy.read_caddyfile", &proxy.caddy.has_read_caddyfile)};
}

/// The members that are stored as one key for each element.
auto stored_sets(auto& proxy) {
    return std::array{std::pair("proxy.unmounted.", &proxy.unmounted_files),
                      std::pair("proxy.unreadable.", &proxy.unreadable_files),
                      std::pair("proxy.caddy_host.", &proxy.caddy.configured_hosts)};
}

constexpr std::string_view user_file_end = "//";

/// Restores an entry of a map. Returns false if the key belongs to no map of the proxy.
bool restore_map_entry(std::string_view key, const std::string& value, OldProxy& proxy) {
    if (skip(key, "proxy.mount.")) {
        proxy.mounts.emplace(key, value);
    } else if (skip(key, "proxy.published.")) {
        const std::size_t colon = value.rfind(':');
        proxy.published.emplace(
            key,
            PublishedPort{value.substr(0, colon), parse_port(value.substr(colon + 1)).value_or(0)});
    } else if (skip(key, "static.")) {
        proxy.traefik.static_settings.emplace(key, value);
    } else if (key.ends_with(user_file_end) && skip(key, "file.users.")) {
        proxy.traefik.user_files.emplace(key.substr(0, key.size() - user_file_end.size()), value);
    } else if (skip(key, "file.")) {
        (proxy.kind == ProxyKind::NginxProxy ? proxy.nginx.files : proxy.traefik.dynamic_settings)
            .emplace(key, value);
    } else {
        return false;
    }
    return true;
}

}  // namespace

Labels store_definitions(const Container& container) {
    const OldProxy& proxy = container.proxy;
    Labels stored;
    const auto add_all = [&stored](const std::string& prefix, const Labels& labels) {
        for (const auto& [key, value] : labels) stored[prefix + key] = value;
    };
    add_all(middleware_label_prefix, labels_below(container.labels, middleware_label_prefix));
    for (const auto& [name, labels] : container.snippets) add_all("snippet." + name + ".", labels);
    if (proxy.kind == ProxyKind::None) return stored;

    stored["proxy.kind"] = stored_kind_of(container);
    add_all("caddy", labels_below(container.labels, "caddy"));
    add_all("proxy.mount.", proxy.mounts);
    add_all("static.", proxy.traefik.static_settings);
    add_all("file.", proxy.traefik.dynamic_settings);
    add_all("file.", proxy.nginx.files);
    for (const auto& [path, users] : proxy.traefik.user_files)
        stored[("file.users." + path).append(user_file_end)] = users;
    for (const auto& [inner, outer] : proxy.published)
        stored["proxy.published." + inner] = outer.address + ":" + std::to_string(outer.port);
    for (const auto& [key, text] : stored_texts(proxy)) {
        if (!text->empty()) stored[key] = *text;
    }
    for (const auto& [key, flag] : stored_flags(proxy)) {
        if (*flag) stored[key] = "true";
    }
    for (const auto& [prefix, elements] : stored_sets(proxy)) {
        for (const std::string& each : *elements) stored[prefix + each] = "";
    }
    return stored;
}

void restore_definitions(const Labels& stored, Container& container) {
    OldProxy& proxy = container.proxy;
    const auto* const kind = std::ranges::find(stored_kinds, label_at(stored, "proxy.kind"));
    if (kind != stored_kinds.end())
        proxy.kind = static_cast<ProxyKind>(kind - stored_kinds.begin());
    Labels rest = stored;
    for (const auto& [key, text] : stored_texts(proxy)) {
        if (const auto entry = rest.extract(key); entry && text->empty()) *text = entry.mapped();
    }
    for (const auto& [key, flag] : stored_flags(proxy)) *flag = *flag || stored.contains(key);
    for (const auto& [prefix, elements] : stored_sets(proxy)) {
        for (const auto& [element, unused] : labels_below(stored, prefix))
            elements->insert(element);
    }
    for (const auto& [name, labels] : named_below(stored, "snippet."))
        container.snippets[name].insert(labels.begin(), labels.end());
    for (const auto& [key, value] : rest) {
        if (!restore_map_entry(key, value, proxy) && !key.starts_with("proxy.") &&
            !key.starts_with("snippet.")) {
            container.labels.emplace(key, value);
        }
    }
}

bool is_stored_proxy(const Labels& stored, const Container& container) {
    return label_at(stored, "proxy.id") == container.id;
}

std::string stored_key_of(const Container& container) {
    const OldProxy& proxy = container.proxy;
    if (proxy.kind == ProxyKind::None) return container.identity();
    // nginx and docker-gen may be two containers, each with files of its own.
    const bool is_generator = proxy.kind == ProxyKind::NginxProxy && proxy.is_unpublished;
    return stored_kind_of(container) + (is_generator ? ":unpublished" : ":");
}

}  // namespace scrimp::plan

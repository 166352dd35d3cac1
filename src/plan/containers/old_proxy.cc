#include "plan/containers/old_proxy.h"

#include <algorithm>
#include <utility>

#include "base/endpoint.h"
#include "base/lines.h"
#include "base/strings.h"
#include "text/json_fields.h"

namespace scrimp::plan {
namespace {

/// `--key=value`, `--key value` and `--key`.
Labels flags_of(const Json& inspected) {
    Labels flags;
    std::string open;
    const auto arguments = list_at(inspected, "Args");
    for (const Json& each :
         arguments.empty() ? list_at(value_at(inspected, "Config"), "Cmd") : arguments) {
        const std::string word = read_text(each).value_or("");
        std::string_view value = trimmed(word);
        if (!skip(value, "--")) {
            flags[open.empty() ? word : std::exchange(open, "")] = word;
            continue;
        }
        const std::string key = lower(take_until(value, '='));
        open = word.find('=') == std::string::npos ? key : "";
        std::string& had = flags[key];
        had += (had.empty() ? "" : ",") + std::string(open.empty() ? value : "true");
    }
    return flags;
}

Labels environment_of(const Json& inspected) {
    Labels variables;
    for (const Json& each : list_at(value_at(inspected, "Config"), "Env")) {
        const std::string variable = read_text(each).value_or("");
        std::string_view value = variable;
        const std::string name = lower(take_until(value, '='));
        variables[name] = value;
    }
    return variables;
}

std::string last_segment(std::string_view path) {
    return std::string(path.substr(path.rfind('/') + 1));
}

/// `image` is a reference such as "docker.io/library/traefik:v3".
ProxyKind kind_of_image(std::string_view image) {
    std::string name = last_segment(image);
    name.resize(std::min(name.find_first_of(":@"), name.size()));
    if (name == "traefik") return ProxyKind::Traefik;
    if (name.starts_with("caddy-docker-proxy")) return ProxyKind::Caddy;
    return name == "nginx-proxy" || name == "docker-gen" ? ProxyKind::NginxProxy : ProxyKind::None;
}

/// Whether the image comes from the proxy's makers, at any registry. An image that was built on the
/// machine has another owner, or none.
bool is_official_image(std::string_view image) {
    std::string_view name = image.substr(0, image.find('@'));
    name = name.substr(0, name.find(':', name.rfind('/') + 1));
    const std::string_view registry = name.substr(0, name.find('/'));
    if (registry != name && registry.find_first_of(".:") != std::string_view::npos) {
        name.remove_prefix(registry.size() + 1);
        // Only Docker Hub reserves names without an owner for official images.
        if (name.find('/') == std::string_view::npos && !registry.ends_with("docker.io"))
            return false;
    }
    return name.ends_with("/library/traefik") || name.ends_with("/nginx-proxy/nginx-proxy") ||
           is_any_of(name,
                     {"traefik", "library/traefik", "traefik/traefik", "nginx", "library/nginx",
                      "nginxproxy/nginx-proxy", "jwilder/nginx-proxy", "nginx-proxy/nginx-proxy",
                      "nginxproxy/docker-gen", "jwilder/docker-gen", "nginx-proxy/docker-gen"});
}

/// Recognises what an image inherits from the official one, and what only that proxy is given.
ProxyKind kind_by_traits(const Json& inspected, const Labels& flags, const OldProxy& proxy) {
    const Json& labels = value_at(value_at(inspected, "Config"), "Labels");
    const auto has_any = [](const Labels& all, std::string_view prefix) {
        return !labels_below(all, prefix).empty();
    };
    const bool is_web_server =
        proxy.published.contains("80/tcp") || proxy.published.contains("443/tcp");
    const bool has_socket = std::ranges::any_of(
        proxy.mounts, [](const auto& mount) { return mount.first.ends_with("/docker.sock"); });
    // An `env_file` may give the proxy's variables to every container of a project.
    const Labels variables = is_web_server || has_socket ? proxy.environment : Labels();
    // Other programs, such as Watchtower, take the names of containers as arguments.
    const std::string program = last_segment(string_at(inspected, "Path"));
    const bool is_launcher = program.empty() || program.ends_with(".sh") ||
                             program.find("entrypoint") != std::string::npos;
    const bool runs_traefik = program == "traefik" || (is_launcher && flags.contains("traefik"));
    if (has_any(flags, "providers.docker") || has_any(flags, "providers.swarm") ||
        has_any(flags, "entrypoints.") || has_any(variables, "traefik_providers_") ||
        has_any(variables, "traefik_entrypoints_") || runs_traefik ||
        lower(string_at(labels, "org.opencontainers.image.title")) == "traefik") {
        return ProxyKind::Traefik;
    }
    if (flags.contains("docker-proxy") || has_any(variables, "caddy_docker_") ||
        variables.contains("caddy_ingress_networks")) {
        return ProxyKind::Caddy;
    }
    // The ACME companion shares the mounts of nginx-proxy, but publishes no port.
    const bool has_nginx_mounts =
        proxy.mounts.contains("/tmp/docker.sock") || proxy.mounts.contains("/etc/nginx/vhost.d");
    const bool is_nginx_proxy =
        variables.contains("nginx_proxy_version") || (has_nginx_mounts && is_web_server) ||
        labels.contains("com.github.nginx-proxy.nginx") ||
        labels.contains("com.github.jrcs.letsencrypt_nginx_proxy_companion.nginx_proxy");
    return is_nginx_proxy ? ProxyKind::NginxProxy : ProxyKind::None;
}

Labels traefik_settings(Labels flags, const Labels& environment) {
    std::erase_if(flags, [](const auto& each) { return !is_site_setting(each.first); });
    if (!flags.empty()) return flags;
    // Traefik reads its environment only if it has no flags.
    for (const auto& [name, value] : labels_below(environment, "traefik_")) {
        std::string key = name;
        std::ranges::replace(key, '_', '.');
        if (is_site_setting(key)) flags[key] = value;
    }
    return flags;
}

}  // namespace

std::string_view name_of(ProxyKind kind) {
    if (kind == ProxyKind::Traefik) return "Traefik";
    return kind == ProxyKind::Caddy ? "caddy-docker-proxy" : "nginx-proxy";
}

PublishedPorts read_published(const Json& ports) {
    PublishedPorts published;
    for (const auto& [inner, bindings] : ports.items()) {
        for (const Json& each : bindings) {
            const auto port = parse_port(string_at(each, "HostPort"));
            const auto ip = parse_ip(string_at(each, "HostIp"));
            if (!port) continue;
            const PublishedPort found{ip && !ip->is_unspecified() ? ip->ip_text() : "", *port};
            PublishedPort& best = published.try_emplace(inner, found).first->second;
            const bool is_local =
                parse_ip(best.address).map(&Endpoint::is_loopback).value_or(false);
            if (is_local || (found.address.empty() && !best.address.empty())) best = found;
        }
    }
    return published;
}

bool is_site_setting(std::string_view key) {
    return key == "configfile" || key.starts_with("entrypoints.") ||
           key.starts_with("providers.file.") ||
           ((key.starts_with("providers.docker") || key.starts_with("providers.swarm")) &&
            !key.ends_with(".password") && !key.ends_with(".key"));
}

OldProxy read_old_proxy(const Json& inspected) {
    const Json& host = value_at(inspected, "HostConfig");
    OldProxy proxy{.container_id = plain_text_at(inspected, "Id"),
                   .published = read_published(value_at(host, "PortBindings")),
                   .environment = environment_of(inspected)};
    proxy.is_unpublished = host.contains("PortBindings") && proxy.published.empty() &&
                           string_at(host, "NetworkMode") != "host" &&
                           !flag_at(host, "PublishAllPorts");
    for (const Json& each : list_at(inspected, "Mounts")) {
        if (const std::string source = string_at(each, "Source"); !source.empty())
            proxy.mounts[string_at(each, "Destination")] = source;
    }
    const Labels flags = flags_of(inspected);
    const std::string image = string_at(value_at(inspected, "Config"), "Image");
    proxy.kind = kind_of_image(image);
    if (proxy.kind == ProxyKind::None) proxy.kind = kind_by_traits(inspected, flags, proxy);
    if (proxy.kind == ProxyKind::None) return {};
    if (proxy.kind == ProxyKind::Caddy) {
        // Caddy is often built with plug-ins, and reads no file unless it is told to.
        proxy.caddy.caddyfile = label_at(proxy.environment, "caddy_docker_caddyfile_path");
        if (proxy.caddy.caddyfile.empty())
            proxy.caddy.caddyfile = label_at(flags, "caddyfile-path");
        return proxy;
    }
    proxy.has_custom_image = !is_official_image(image);
    if (proxy.kind == ProxyKind::Traefik) {
        proxy.traefik.static_settings = traefik_settings(flags, proxy.environment);
    } else {
        proxy.nginx.https_method = label_at(proxy.environment, "https_method");
        for (const auto& [flag, value] : flags) {
            if (value.ends_with(".tmpl")) proxy.nginx.templates.insert(value);
        }
    }
    return proxy;
}

void add_unmounted_file(OldProxy& proxy, const std::string& path) {
    const std::string name = last_segment(path);
    const bool is_traefik_file =
        name.ends_with(".yml") || name.ends_with(".yaml") || name.ends_with(".toml");
    const bool is_nginx_file =
        name.ends_with(".tmpl") || path.starts_with("/etc/nginx/vhost.d/") ||
        path.starts_with("/etc/nginx/htpasswd/") ||
        (path.starts_with("/etc/nginx/certs/") && ("." + name).ends_with(".ca.crt")) ||
        (path.starts_with("/etc/nginx/") && name.ends_with(".conf") && name != "default.conf");
    const bool is_read = proxy.kind == ProxyKind::Traefik
                             ? is_traefik_file
                             : proxy.kind == ProxyKind::NginxProxy && is_nginx_file;
    // The engine also reports the mount point of a single file as an added file.
    if (is_read && !proxy.mounts.contains(path)) proxy.unmounted_files.insert(path);
}

}  // namespace scrimp::plan

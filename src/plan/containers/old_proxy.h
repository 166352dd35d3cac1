// What is known about the reverse proxy that Scrimp LB replaces, from its container and its files.
#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "plan/containers/labels.h"
#include "text/json.h"

namespace scrimp::plan {

enum class ProxyKind : std::uint8_t { None, Traefik, NginxProxy, Caddy };
/// "Traefik", "nginx-proxy" or "caddy-docker-proxy".
[[nodiscard]] std::string_view name_of(ProxyKind kind);

/// Where the packages read the Traefik files that the operator provides.
inline constexpr const char* given_folder = "/etc/scrimplb/traefik";

/// A port of the machine that leads into a container.
struct PublishedPort {
    std::string address;  ///< Empty for all addresses of the machine.
    std::uint16_t port = 0;
    friend auto operator<=>(const PublishedPort&, const PublishedPort&) = default;
};
/// By the container's port, such as "80/tcp".
using PublishedPorts = std::map<std::string, PublishedPort>;

/// Reads the engine's port bindings. Of several bindings of one port, it keeps the most reachable.
[[nodiscard]] PublishedPorts read_published(const Json& ports);

/// Settings are spelled as Traefik's flags and labels spell them, in lower case.
struct TraefikConfig {
    Labels static_settings{};    ///< Only those for which is_site_setting() holds.
    std::string static_error{};  ///< Why the static file cannot be read.
    bool has_read_static_file = false;
    Labels dynamic_settings{};  ///< From the file provider, such as "http.middlewares.NAME.…".
    std::string dynamic_error{};
    Labels user_files{};  ///< The users in each `usersFile`, by its path.
};

/// The key in NginxProxyConfig::files that exists if nginx-proxy's own template was replaced.
inline constexpr const char* replaced_template_key = "nginx.tmpl";

struct NginxProxyConfig {
    std::string https_method{};
    /// By the path below /etc/nginx: the lines of the file, separated by commas. The contents of
    /// certificates are not read. Templates of docker-gen have an absolute path. Of them and of
    /// default.conf, only the names of the custom directives are kept.
    Labels files{};
    std::set<std::string> templates{};  ///< The paths that docker-gen's command line names.
};

struct CaddyConfig {
    std::string caddyfile{};  ///< The path of the base Caddyfile, if there is one.
    bool has_read_caddyfile = false;
    /// The hosts to which that file adds directives. "*" stands for all hosts.
    std::set<std::string> configured_hosts{};
};

/// All paths are those inside the proxy's container.
struct OldProxy {
    ProxyKind kind = ProxyKind::None;
    std::string container_id{};
    bool has_custom_image = false;  ///< The image is not the official one, so it may contain files.
    Labels mounts{};                ///< The path on this machine for each mount.
    PublishedPorts published{};     ///< Known even while the container is stopped.
    bool is_unpublished = false;    ///< It neither publishes a port nor uses the host's network.
    Labels environment{};           ///< For Traefik's templates. It may be secret; never store it.
    /// Configuration files that are in the container, but not in a mount.
    std::set<std::string> unmounted_files{};
    /// Mounted files and folders that cannot be read.
    std::set<std::string> unreadable_files{};
    TraefikConfig traefik{};
    NginxProxyConfig nginx{};
    CaddyConfig caddy{};
};

/// Recognises a proxy by its image, its command, its environment or its mounts. The kind is None
/// for other containers. `inspected` is the response to GET /containers/ID/json.
[[nodiscard]] OldProxy read_old_proxy(const Json& inspected);

/// Records a file that the engine has put into the container without a mount, as it does for the
/// configs of Compose and Swarm. Files that the proxy does not read are ignored.
void add_unmounted_file(OldProxy& proxy, const std::string& path);

/// Whether a key of Traefik's static configuration concerns sites. Other keys may be secret.
[[nodiscard]] bool is_site_setting(std::string_view key);

}  // namespace scrimp::plan

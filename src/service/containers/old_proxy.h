// What containers define for others: middlewares, snippets, and the old proxy's own settings. All
// are kept as labels of the container, so one rule decides between two definitions.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "service/containers/container.h"

namespace scrimp::service {

/// Beginnings of labels. Only the first can be typed as a label.
namespace defined {
inline constexpr const char* middleware = "traefik.http.middlewares.";
inline constexpr const char* snippet = "snippet.";  ///< Of Caddy, then its name.
/// Traefik's static configuration; `fault` if that cannot be read.
inline constexpr const char* setting = "static.";
/// From Traefik's dynamic files, and the folders of nginx-proxy; `fault` as above.
inline constexpr const char* in_file = "file.";
/// `kind`, `id`, `mount.PATH`, `published.PORT`, `caddyfile`, `https_method`, and `env.NAME`.
inline constexpr const char* of_proxy = "proxy.";
}  // namespace defined

/// Where the operator puts files of Traefik, with the packages.
inline constexpr const char* given_folder = "/etc/scrimplb/traefik";

/// The status of what stands for a removed container, and for the operator's files.
inline constexpr std::string_view removed_status = "removed";
inline constexpr std::string_view given_status = "given";

/// "traefik", "caddy" or "nginx-proxy"; empty for other containers.
[[nodiscard]] std::string proxy_kind_of(const Container& container);

/// Adds the labels of an old proxy, but for those from files. See read_container().
void read_old_proxy(const Json& inspected, Container& container);

/// Whether a key of Traefik's static configuration concerns sites. Others may be secret.
[[nodiscard]] bool is_site_setting(std::string_view key);

/// The labels below `prefix`; empty if nobody has any. The operator's files come first, then
/// containers that run, that have stopped, and that are removed. Fails if two of one rank differ.
[[nodiscard]] Result<Labels> find_definition(const std::string& prefix,
                                             std::span<const Container> all,
                                             std::string_view subject);

/// The labels that must outlive the container: an old proxy's, and definitions that others name.
[[nodiscard]] Labels lasting_labels(const Container& container, std::span<const Container> all);

}  // namespace scrimp::service

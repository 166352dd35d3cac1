// The sites that the labels of a container ask for: ours, or those of Traefik, nginx-proxy or
// caddy-docker-proxy.
//
// A label that cannot be honoured refuses the whole container, since it may be what keeps a site
// closed. Values stay text here; the reader of application files checks them.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "service/containers/container.h"
#include "text/json.h"

namespace scrimp::service {

/// Which port is meant if no label names one and the container exposes several.
enum class UsualPort : std::uint8_t { None, Lowest, Http };

struct ContainerSite {
    /// Those of an application's file, but for its address. `forward-auth` may name a container.
    Json keys = Json::object();
    std::string port{};  ///< In the container; empty: no label names it.
    UsualPort usual = UsualPort::None;
    std::string login_port{};  ///< Of the container that `forward-auth` names.
    Json inherited{};  ///< The keys that are as another proxy's labels say; null if there are none.
    bool is_plain_too = false;  ///< The other proxy may have served it without TLS as well.
};

using ContainerSites = Result<std::vector<ContainerSite>>;

/// Empty without labels. `all`: the engine's containers, which may define middlewares. The error
/// begins with the label.
[[nodiscard]] ContainerSites sites_of(const Container& container, std::span<const Container> all);

/// The port in the container: "80/tcp".
[[nodiscard]] Result<std::string> inner_port(const ContainerSite& site, const Container& container);

// The labels of each program.

/// Its YAML must have been turned into JSON.
inline constexpr const char* multiports_label = "env.virtual_host_multiports";

[[nodiscard]] ContainerSites traefik_sites(const Container& container,
                                           std::span<const Container> all);
[[nodiscard]] ContainerSites nginx_proxy_sites(const Labels& labels,
                                               std::span<const Container> all);
[[nodiscard]] ContainerSites caddy_sites(const Container& container,
                                         std::span<const Container> all);

/// A site on the port of `like` that only redirects, with the request's path and query.
[[nodiscard]] ContainerSite redirecting_site(const ContainerSite& like, const std::string& to);
/// Narrows `allow` to what it has in common with the networks. False if that is nothing.
[[nodiscard]] bool allow_only(ContainerSite& site, const std::vector<std::string>& networks);
/// `option`: request-headers or response-headers. An empty value removes the header. What the
/// balancer sets to this effect anyway is left out. False for a value with a placeholder.
[[nodiscard]] bool set_site_header(ContainerSite& site, const char* option, std::string_view name,
                                   std::string_view value);
/// `pattern`: a name, or `*` and an ending.
[[nodiscard]] bool covers_host(std::string_view pattern, std::string_view host);
/// By whole segments, with or without a last slash. An empty `outer` has all paths.
[[nodiscard]] bool has_path_prefix(std::string_view path, std::string_view outer);

/// The error for a label that has no counterpart here.
[[nodiscard]] tl::unexpected<Error> unsupported_label(std::string_view label);

/// The entries of a list with commas or spaces.
[[nodiscard]] std::vector<std::string> label_words(std::string_view value);
[[nodiscard]] bool is_any_of(std::string_view word, std::initializer_list<std::string_view> words);
[[nodiscard]] bool is_label_true(std::string_view value);

}  // namespace scrimp::service

// A site that was translated from the labels of Traefik, nginx-proxy or caddy-docker-proxy. It
// becomes the same request that `scrimplb serve` makes. Its values are still the text of the
// labels; they are validated when the application is read, as those of a file are.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "plan/containers/container.h"
#include "plan/sites/serve_request.h"

namespace scrimp::plan {

/// Which port is meant if no label names one and the container exposes several.
enum class UsualPort : std::uint8_t { None, Lowest, Http };

/// The port of the container that receives a site's requests.
struct ContainerPort {
    std::string number{};  ///< Empty if no label names it.
    UsualPort usual = UsualPort::None;
    friend bool operator==(const ContainerPort&, const ContainerPort&) = default;
};

/// The authentication service of a forward auth middleware.
struct AuthService {
    std::string host{};  ///< The name of a container or of a Compose service.
    std::string port{};
    std::string path{};
    std::vector<std::string> headers{};
    friend bool operator==(const AuthService&, const AuthService&) = default;
};

enum class HeaderOf : std::uint8_t { Request, Response };

struct TranslatedSite {
    service::Site site{};  ///< The scheme is Http for a site without TLS. The path is not used.
    std::vector<std::string> paths{};  ///< Empty for the whole domain.
    bool is_plain_too = false;         ///< The old proxy may also have served it without TLS.

    ContainerPort port{};
    std::string protocol{};  ///< Towards the container. Empty for HTTP.

    std::vector<std::string> allow{};
    std::vector<std::string> deny{};
    std::vector<std::string> users{};  ///< For basic auth, as USER:HASH.
    std::optional<AuthService> auth{};

    bool strips_prefix = false;
    /// The paths that the old proxy also matched within a segment, as /admin matches /admin.php.
    std::set<std::string> partial_paths{};
    std::string redirect_to{};
    std::vector<service::Redirect> redirects{};
    OptionValues options{};                   ///< Options that do not control access.
    std::set<std::string> omitted_headers{};  ///< Response headers that are not carried over.

    /// Narrows `allow` to the clients that are also in `networks`. Returns false if none remain.
    [[nodiscard]] bool allow_only(const std::vector<std::string>& networks);
    /// An empty value removes the header. Headers that the balancer sets to the same effect are
    /// left out. Returns false if the value contains a placeholder that cannot be translated.
    [[nodiscard]] bool set_header(HeaderOf message, std::string_view name, std::string_view value);
    /// A site on the same listener that redirects all requests, and keeps their path and query.
    [[nodiscard]] TranslatedSite redirecting_to(const std::string& url) const;

    /// The request has no target, because the container's address is not known yet.
    [[nodiscard]] ServeRequest request() const;
    /// The request as an object of an application file.
    [[nodiscard]] Json keys() const;

    friend bool operator==(const TranslatedSite&, const TranslatedSite&) = default;
};

/// Empty if the container has no labels of that proxy. A label that cannot be translated rejects
/// the whole container, because it may restrict access. The error begins with that label.
using TranslatedSites = Result<std::vector<TranslatedSite>>;

// `all` contains the engine's containers, which may define middlewares and snippets.

[[nodiscard]] TranslatedSites traefik_sites(const Container& container,
                                            std::span<const Container> all);
[[nodiscard]] TranslatedSites nginx_proxy_sites(const Labels& labels,
                                                std::span<const Container> all);
[[nodiscard]] TranslatedSites caddy_sites(const Container& container,
                                          std::span<const Container> all);

/// The hosts of VIRTUAL_HOST or VIRTUAL_HOST_MULTIPORTS.
[[nodiscard]] std::vector<std::string> nginx_proxy_hosts(const Labels& labels);
/// The caller converts the YAML of this variable to JSON.
inline constexpr const char* multiports_label = "env.virtual_host_multiports";

/// Compares whole segments, with or without a final slash. An empty `outer` contains all paths.
[[nodiscard]] bool has_path_prefix(std::string_view path, std::string_view outer);

}  // namespace scrimp::plan

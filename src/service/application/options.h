// The options of an application beyond its address: how the proxy distributes, limits, protects and
// changes its requests. They are announced beside the five keys of the original, which ignores
// them, and a balancer can override them by application name.
//
// All values but the error page are safe to print into any proxy's configuration, since text
// becomes a value only through parse_options(). An unset option leaves the proxy's default
// (docs/applications.md). The generator of each proxy reports the options that it does not support
// (proxy/generator/generator.h).
#pragma once

#include <array>
#include <compare>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/endpoint.h"
#include "base/time.h"

namespace scrimp::service {

/// How the next request is assigned to a backend.
enum class Balance : std::uint8_t { RoundRobin, LeastConnections, IpHash, RandomTwo };

/// Whether a redirect adds `www.` to the domain or removes it.
enum class Www : std::uint8_t { Add, Remove };

/// Redirects requests for the exact path `from` to `to`, a path or an absolute URL.
struct Redirect {
    std::string from;
    std::string to;
    std::uint16_t status = 301;  ///< 301, 302, 307 or 308.
    friend auto operator<=>(const Redirect&, const Redirect&) = default;
};

/// Sets a header, or removes it if the value is empty. The name is an HTTP token of letters, digits
/// and '-'; the value contains no quote, backslash, dollar, percent sign or brace.
struct Header {
    std::string name;
    std::string value;
    friend auto operator<=>(const Header&, const Header&) = default;
};

/// "https://app.example", as browsers send it, or "*" for any.
struct Origin {
    std::string text;
    friend auto operator<=>(const Origin&, const Origin&) = default;
};

/// A user and the hash of the password, as crypt(3) writes it.
struct Credential {
    std::string user;
    std::string hash;
    friend auto operator<=>(const Credential&, const Credential&) = default;
};

/// All backends with `label` together get `share` of the traffic.
struct Canary {
    std::string label;
    std::uint8_t share = 0;  ///< In percent, 1 to 99.
    friend auto operator<=>(const Canary&, const Canary&) = default;
};

/// A client may send `burst` requests at once, and then `requests` in each `period`.
struct RateLimit {
    std::uint32_t requests = 0;
    Duration period{};  ///< A second or a minute.
    std::uint32_t burst = 0;
    friend auto operator<=>(const RateLimit&, const RateLimit&) = default;
};

/// Another application decides about each request: a login service.
struct ForwardAuth {
    std::string application;                ///< Its name, in lower case.
    std::string path = "/";                 ///< Where it is asked; may have a query.
    std::vector<std::string> headers{};     ///< Of its answer, beside the usual ones; lower case.
    std::vector<std::string> open_paths{};  ///< Prefixes that need no login; may have `*`.
    friend auto operator<=>(const ForwardAuth&, const ForwardAuth&) = default;
};

inline constexpr std::string_view auth_check_off = "off";

/// Whether a client must pass `allow` and the login, or one of them.
enum class Satisfy : std::uint8_t { All, Any };

/// A link that lets one person in. share_links.h describes its key.
struct ShareLink {
    std::string name;
    std::string hash;
    std::int64_t expires = 0;  ///< In Unix seconds. Zero means never.
    friend auto operator<=>(const ShareLink&, const ShareLink&) = default;
};

/// `Challenge` includes `Block`.
enum class Bots : std::uint8_t { Allow, Block, Challenge };

/// Stands for the word `lan` in `allow`. No client has this address, which RFC 6666 reserves for
/// discarded traffic. The balancer replaces it when it renders a table (service/table/lan.h).
inline constexpr Network lan_network{{{1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0xa9}}, 128};

/// An empty list or optional is unset. Lists are sorted and unique unless noted.
struct Options {
    std::optional<Balance> balance{};
    std::string sticky_cookie{};  ///< An HTTP token; requests with this cookie stay on one backend.
    /// Prefixes of the domains that this application serves: "/api".
    std::vector<std::string> paths{};
    std::optional<std::uint64_t> body_limit_bytes{};  ///< Zero: no limit.
    std::optional<Duration> connect_timeout{};        ///< Until a backend accepts a connection.
    std::optional<Duration> read_timeout{};           ///< Between two reads of a response.
    std::optional<Duration> send_timeout{};           ///< Between two writes of a request.
    /// Verify the backend's certificate with the balancer's CA. Unset: see trusted_targets.h.
    std::optional<bool> verify_backend{};
    std::optional<bool> proxy_protocol{};  ///< Send the client's address with the PROXY protocol.
    std::vector<Network> allow{};          ///< Only these clients are admitted.
    std::vector<Network> deny{};           ///< These clients are refused, even if `allow` has them.
    std::vector<Credential> basic_auth{};
    std::optional<bool> skip_auth_preflight{};  ///< CORS preflight requests need no password.
    std::optional<Www> www{};
    std::vector<Redirect> redirects{};
    std::vector<Header> request_headers{};
    std::vector<Header> response_headers{};
    std::optional<bool> compression{};
    std::optional<bool> hsts{};
    std::optional<bool> security_headers{};  ///< The additional headers in docs/nginx.md.
    std::optional<Canary> canary{};
    /// HTML that the proxy answers with if no backend does. It may have any character but controls.
    std::string error_page{};
    std::optional<RateLimit> rate_limit{};
    /// Takes the place of error_page while the application is in maintenance. The routing table has
    /// made that choice, so generators ignore it.
    std::string maintenance_page{};
    /// A device without a node, in place of the backend's own machine: an IP address, or a name
    /// that the backend has not resolved.
    std::string application_host{};
    std::optional<ForwardAuth> forward_auth{};
    std::optional<Satisfy> satisfy{};
    std::optional<bool> strip_prefix{};  ///< The application does not get its entry of `paths`.
    std::string redirect_to{};           ///< A URL without a query; no slash ends a host.
    std::string host_header{};           ///< A domain, perhaps with a port.
    std::optional<bool> tls_passthrough{};
    std::string client_ca{};  ///< Certificates in PEM, and nothing else.
    std::optional<bool> buffer_uploads{};
    /// No option: with_paths_apart() sets it if `path-options` guards a path within these paths.
    bool has_guarded_path = false;
    /// Absolute paths on the balancer's own machine, in place of an application-port. Other members
    /// never get them (service/application/local.h).
    std::string folder{};
    std::string application_socket{};
    std::optional<bool> plain_http{};  ///< Its listen port has no TLS, like `http-port`.
    std::vector<Origin> cors_origins{};
    /// No option: for an entry of `path-options` in a folder with `strip-prefix`, the folder's own
    /// path without a final slash. It is stripped in place of `paths`.
    std::string folder_prefix{};
    std::optional<bool> spa{};  ///< The folder contains a single-page application.
    /// Describes the announcing backend, so the options of a route never have it.
    std::optional<bool> standby{};
    /// How many requests one balancer passes to the application at the same time.
    std::optional<std::uint32_t> concurrency_limit{};
    std::optional<bool> backend_keepalive{};  ///< If false, each request has its own connection.
    std::optional<bool> underscore_headers{};
    std::optional<bool> cache{};
    /// How long a public page stays fresh if its application does not say. It implies `cache`.
    std::optional<Duration> cache_lifetime{};
    /// The path at which `forward_auth` must reject an anonymous visitor, or auth_check_off.
    std::string auth_check{};
    /// The primaries and the standbys use the same data. Like `standby`, no route has this option.
    std::optional<bool> shared_data{};
    /// Not an option. A backend announces its TLS target here as NAME:PORT. In a route, this is the
    /// TLS server name, if it differs from the Host header (service/upstreams/trusted_targets.h).
    std::string tls_name{};
    /// A link passes `allow` and authentication. If the site has neither, only links pass, so an
    /// empty list rejects every client.
    std::optional<std::vector<ShareLink>> share{};
    std::optional<Bots> bots{};
    /// Not an option. A backend sets it in its announcement if `set` has given the site a guard
    /// that version 0.5.0 cannot read. That version then closes the site.
    bool has_newer_guard = false;
    std::optional<bool> php{};  ///< The folder contains a PHP application.
    std::string php_fpm{};      ///< An absolute path or IP:PORT. It implies `php`.
    std::optional<bool> tls{};  ///< The balancer terminates TLS for a TCP application.
    /// The owner's consent: "/" for the folder as a whole, or the paths of .htaccess files in it.
    std::vector<std::string> publish{};
    friend auto operator<=>(const Options&, const Options&) = default;
};

[[nodiscard]] inline bool runs_php(const Options& options) {
    return options.php.value_or(!options.php_fpm.empty());
}
/// Returns true for a folder from which the proxy only sends files.
[[nodiscard]] inline bool is_static_folder(const Options& options) {
    return !options.folder.empty() && !runs_php(options);
}

/// An operator's settings that override the announced options one by one.
struct OptionsOverride {
    Options said{};
    std::vector<std::string_view> unsaid{};  ///< Keys whose announced values are ignored.
    friend bool operator==(const OptionsOverride&, const OptionsOverride&) = default;
};

/// A value behind a pointer, compared by value. Most applications leave it empty and need only the
/// pointer; there are thousands of them.
template <class Value>
class Shared {
  public:
    Shared() = default;
    explicit Shared(Value value) {
        if (value != Value{}) said_ = std::make_shared<const Value>(std::move(value));
    }
    [[nodiscard]] const Value& operator*() const {
        static const Value nothing_said;
        return said_ ? *said_ : nothing_said;
    }
    [[nodiscard]] const Value* operator->() const { return &**this; }
    /// Whether the value differs from the default.
    [[nodiscard]] explicit operator bool() const { return said_ != nullptr; }
    /// Returns a copy that `edit` has modified.
    [[nodiscard]] Shared edited(const auto& edit) const {
        Value value = **this;
        edit(value);
        return Shared(std::move(value));
    }
    friend bool operator==(const Shared& a, const Shared& b) {
        return a.said_ == b.said_ || *a == *b;
    }
    friend std::strong_ordering operator<=>(const Shared& a, const Shared& b) {
        return a.said_ == b.said_ ? std::strong_ordering::equal : *a <=> *b;
    }

  private:
    std::shared_ptr<const Value> said_;  ///< Null: the default value.
};
using SharedOptions = Shared<Options>;

/// Names for the JSON keys of options. A row of option_rows.h may also spell its key itself.
namespace option_key {
inline constexpr std::string_view balance = "balance";
inline constexpr std::string_view sticky_cookie = "sticky-cookie";
inline constexpr std::string_view paths = "paths";
inline constexpr std::string_view body_limit = "body-limit";
inline constexpr std::string_view connect_timeout = "connect-timeout";
inline constexpr std::string_view read_timeout = "read-timeout";
inline constexpr std::string_view send_timeout = "send-timeout";
inline constexpr std::string_view verify_backend = "verify-backend";
inline constexpr std::string_view proxy_protocol = "proxy-protocol";
inline constexpr std::string_view allow = "allow";
inline constexpr std::string_view deny = "deny";
inline constexpr std::string_view basic_auth = "basic-auth";
inline constexpr std::string_view skip_auth_preflight = "skip-auth-preflight";
inline constexpr std::string_view www = "www";
inline constexpr std::string_view redirects = "redirects";
inline constexpr std::string_view request_headers = "request-headers";
inline constexpr std::string_view response_headers = "response-headers";
inline constexpr std::string_view compression = "compression";
inline constexpr std::string_view hsts = "hsts";
inline constexpr std::string_view security_headers = "security-headers";
inline constexpr std::string_view canary = "canary";
inline constexpr std::string_view error_page = "error-page";
inline constexpr std::string_view rate_limit = "rate-limit";
inline constexpr std::string_view maintenance_page = "maintenance-page";
inline constexpr std::string_view application_host = "application-host";
inline constexpr std::string_view forward_auth = "forward-auth";
inline constexpr std::string_view satisfy = "satisfy";
inline constexpr std::string_view strip_prefix = "strip-prefix";
inline constexpr std::string_view redirect_to = "redirect-to";
inline constexpr std::string_view host_header = "host-header";
inline constexpr std::string_view tls_passthrough = "tls-passthrough";
inline constexpr std::string_view client_ca = "client-ca";
inline constexpr std::string_view buffer_uploads = "buffer-uploads";
inline constexpr std::string_view folder = "folder";
inline constexpr std::string_view application_socket = "application-socket";
inline constexpr std::string_view plain_http = "plain-http";
inline constexpr std::string_view cors_origins = "cors-origins";
inline constexpr std::string_view spa = "spa";
inline constexpr std::string_view standby = "standby";
inline constexpr std::string_view concurrency_limit = "concurrency-limit";
inline constexpr std::string_view backend_keepalive = "backend-keepalive";
inline constexpr std::string_view underscore_headers = "underscore-headers";
inline constexpr std::string_view cache = "cache";
inline constexpr std::string_view cache_lifetime = "cache-lifetime";
inline constexpr std::string_view auth_check = "auth-check";
inline constexpr std::string_view shared_data = "shared-data";
inline constexpr std::string_view share = "share";
inline constexpr std::string_view bots = "bots";
inline constexpr std::string_view php = "php";
inline constexpr std::string_view php_fpm = "php-fpm";
inline constexpr std::string_view tls = "tls";
inline constexpr std::string_view publish = "publish";
/// These say where one backend has the application.
inline constexpr std::array of_one_backend{application_host, folder, application_socket, php,
                                           php_fpm,          publish};
}  // namespace option_key

}  // namespace scrimp::service

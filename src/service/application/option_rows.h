// The table of an application's options. A new option needs a member of Options and a row here.
//
// Files, announcements, overrides, the schema, the manual, the redaction and the variables of a
// custom template all follow the table. So do the merging and the memory of guards, and what
// earlier balancers may serve. Run `./dev reference` after a change. Announcements and stored
// digests list options in the order of the rows, so add new rows at the end.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <vector>

#include "service/application/guard_rules.h"
#include "service/application/option_values.h"
#include "service/application/options.h"
#include "text/key_spec.h"

namespace scrimp::service {

template <class Member>
struct ValueOf {
    using Type = Member;
};
template <class Value>
struct ValueOf<std::optional<Value>> {
    using Type = Value;
};

/// The roles of options that are no guards. A guard has its GuardRule instead.
namespace option_role {
/// A balancer that does not know the option may serve the application without it.
inline constexpr struct Tuning {
} tuning;
/// Without the option, requests would reach the wrong place. A balancer must know it.
inline constexpr struct Essential {
} essential;
/// The option admits clients that a guard refuses.
inline constexpr struct Exception {
} exception;
}  // namespace option_role

/// The first balancer_level (metadata.h) that knows an option.
struct Since {
    std::uint64_t level;
};

/// The first level that knows `lan` in `allow`.
inline constexpr std::uint64_t lan_level = 10;

/// The smallest part of a site for which an option can be set.
enum class OptionScope : std::uint8_t {
    Path,     ///< The option is allowed in `path-options`.
    Site,     ///< The option concerns the connection or the whole domain.
    Backend,  ///< The option describes one backend. Backends may differ, and no balancer overrides
              ///< it.
    Target,   ///< Like Backend, and the option says where the application is. Labels cannot set it.
};
/// `All` includes TCP, UDP and `tls-passthrough`, where the proxy does not read requests.
enum class Protocols : bool { Http, All };
/// `UnlessLocal` hides the option from other nodes if only its balancer can reach the application.
enum class Announced : bool { Always, UnlessLocal };
/// `Own` means that a site with this option cannot use the proxy directives that plain sites share.
enum class Directives : bool { Shared, Own };

/// Says where an option applies. The constructor makes a row that omits a field fail to compile.
struct Applies {
    constexpr Applies(OptionScope smallest_scope, Protocols valid_protocols, Announced when,
                      Directives needed)
        : scope(smallest_scope), protocols(valid_protocols), announced(when), directives(needed) {}

    [[nodiscard]] constexpr bool is_per_backend() const {
        return scope == OptionScope::Backend || scope == OptionScope::Target;
    }

    OptionScope scope;
    Protocols protocols;
    Announced announced;
    Directives directives;
};

template <class Member, class Role>
struct OptionRow {
    static constexpr bool is_guard = std::is_same_v<Role, GuardRule<Member>>;
    static constexpr bool controls_access =
        is_guard || std::is_same_v<Role, option_role::Exception>;
    static constexpr bool is_essential = is_guard || std::is_same_v<Role, option_role::Essential>;

    std::string_view key;
    Member Options::* member;
    const Codec<typename ValueOf<Member>::Type>& codec;
    const Role& role;
    Since since;
    Applies applies;
    Shown shown;
    std::string_view help;
    /// What all proxies do without the option, as JSON. Empty: nothing, or it depends on the proxy.
    std::string_view default_json{};

    [[nodiscard]] bool is_set(const Options& options) const { return options.*member != Member{}; }

    /// Returns the first level that can apply the option's value.
    [[nodiscard]] std::uint64_t level(const Options& options) const {
        if constexpr (std::is_same_v<Member, std::vector<Network>>) {
            if (std::ranges::count(options.*member, lan_network) > 0) return lan_level;
        }
        return since.level;
    }

    /// Like is_set(), but returns false for a switch that is set to its default.
    [[nodiscard]] bool has_effect(const Options& options) const {
        if constexpr (std::is_same_v<Member, std::optional<bool>>) {
            return options.*member == (default_json != "true");
        } else if constexpr (std::is_same_v<Member, std::optional<Bots>>) {
            return options.*member > Bots::Allow;
        } else {
            return is_set(options);
        }
    }

    [[nodiscard]] KeySpec spec() const {
        return {.name = key,
                .type = codec.type(),
                .default_json = default_json,
                .shown = shown,
                .is_live = true,
                .help = help};
    }
};

inline constexpr std::tuple option_rows = {
    OptionRow{option_key::balance, &Options::balance, codec::balance, option_role::tuning, Since{1},
              Applies(OptionScope::Path, Protocols::All, Announced::Always, Directives::Shared),
              Shown::All,
              "the load balancing algorithm; see [the "
              "default](recipes.md#load-balancing-and-sticky-sessions)"},
    OptionRow{option_key::sticky_cookie, &Options::sticky_cookie, codec::cookie_name,
              option_role::tuning, Since{1},
              Applies(OptionScope::Path, Protocols::Http, Announced::Always, Directives::Own),
              Shown::All, "enable sticky sessions with a cookie of this name"},
    OptionRow{option_key::paths, &Options::paths, codec::paths, option_role::tuning, Since{1},
              Applies(OptionScope::Site, Protocols::Http, Announced::Always, Directives::Own),
              Shown::All, "serve only these path prefixes of the domains"},
    OptionRow{option_key::body_limit, &Options::body_limit_bytes, codec::size, option_role::tuning,
              Since{1},
              Applies(OptionScope::Path, Protocols::Http, Announced::Always, Directives::Own),
              Shown::All, R"(reject larger request bodies with 413; `"0"` means no limit)"},
    OptionRow{option_key::connect_timeout, &Options::connect_timeout, codec::connect_time,
              option_role::tuning, Since{1},
              Applies(OptionScope::Path, Protocols::All, Announced::Always, Directives::Own),
              Shown::All, "the timeout for connecting to a backend"},
    OptionRow{option_key::read_timeout, &Options::read_timeout, codec::silence, option_role::tuning,
              Since{1},
              Applies(OptionScope::Path, Protocols::All, Announced::Always, Directives::Own),
              Shown::All, "the timeout between two reads of a response"},
    OptionRow{option_key::send_timeout, &Options::send_timeout, codec::silence, option_role::tuning,
              Since{1},
              Applies(OptionScope::Path, Protocols::Http, Announced::Always, Directives::Own),
              Shown::All, "the timeout between two writes of a request"},
    OptionRow{
        option_key::verify_backend, &Options::verify_backend, codec::flag, option_role::essential,
        Since{1}, Applies(OptionScope::Path, Protocols::Http, Announced::Always, Directives::Own),
        Shown::All,
        "verify the certificate of an `https` or `grpcs` backend against `backend-ca-location`. A "
        "target with a host name is [verified automatically](tls.md#verify-a-targets-certificate) "
        "once it has presented a trusted certificate, unless you set `false`",
        "false"},
    OptionRow{
        option_key::proxy_protocol, &Options::proxy_protocol, codec::flag, option_role::tuning,
        Since{1}, Applies(OptionScope::Site, Protocols::All, Announced::Always, Directives::Shared),
        Shown::All, "send the client's address to the backend with the PROXY protocol", "false"},
    OptionRow{option_key::allow, &Options::allow, codec::clients, guard_rule::allow, Since{1},
              Applies(OptionScope::Path, Protocols::All, Announced::Always, Directives::Own),
              Shown::All,
              "allow only these IP addresses and networks, or `lan` for [the local "
              "network](access-control.md#the-local-network); other clients receive 403"},
    OptionRow{option_key::deny, &Options::deny, codec::networks, guard_rule::deny, Since{1},
              Applies(OptionScope::Path, Protocols::All, Announced::Always, Directives::Own),
              Shown::All,
              "block these IP addresses and networks with 403, even if `allow` lists them"},
    OptionRow{
        option_key::basic_auth, &Options::basic_auth, codec::credentials, guard_rule::password,
        Since{1}, Applies(OptionScope::Path, Protocols::Http, Announced::Always, Directives::Own),
        Shown::Nothing,
        "require basic auth; if you give only a user name, the command asks for the password"},
    OptionRow{option_key::skip_auth_preflight, &Options::skip_auth_preflight, codec::flag,
              option_role::exception, Since{2},
              Applies(OptionScope::Path, Protocols::Http, Announced::Always, Directives::Shared),
              Shown::All, "let CORS preflight requests pass without authentication", "false"},
    OptionRow{option_key::www, &Options::www, codec::www, option_role::tuning, Since{1},
              Applies(OptionScope::Site, Protocols::Http, Announced::Always, Directives::Own),
              Shown::All,
              "add `www.` to the domain, or remove it, with a redirect. The application must list "
              "both domains"},
    OptionRow{option_key::redirects, &Options::redirects, codec::redirects, option_role::tuning,
              Since{1},
              Applies(OptionScope::Site, Protocols::Http, Announced::Always, Directives::Own),
              Shown::All, "redirect an exact path to another path or a URL"},
    OptionRow{option_key::request_headers, &Options::request_headers, codec::request_headers,
              option_role::tuning, Since{1},
              Applies(OptionScope::Path, Protocols::Http, Announced::Always, Directives::Own),
              Shown::Nothing, "set a request header, or remove it with `null`"},
    OptionRow{option_key::response_headers, &Options::response_headers, codec::response_headers,
              option_role::tuning, Since{1},
              Applies(OptionScope::Path, Protocols::Http, Announced::Always, Directives::Own),
              Shown::Nothing, "set a response header, or remove it with `null`"},
    OptionRow{option_key::compression, &Options::compression, codec::flag, option_role::tuning,
              Since{1},
              Applies(OptionScope::Path, Protocols::Http, Announced::Always, Directives::Own),
              Shown::All, "compress responses with gzip", "true"},
    OptionRow{option_key::hsts, &Options::hsts, codec::flag, option_role::tuning, Since{1},
              Applies(OptionScope::Path, Protocols::Http, Announced::Always, Directives::Own),
              Shown::All, "send `Strict-Transport-Security` with a lifetime of two years", "true"},
    OptionRow{option_key::security_headers, &Options::security_headers, codec::flag,
              option_role::tuning, Since{1},
              Applies(OptionScope::Path, Protocols::Http, Announced::Always, Directives::Own),
              Shown::All, "send `X-Content-Type-Options` and `Referrer-Policy`", "true"},
    OptionRow{option_key::canary, &Options::canary, codec::canary, option_role::tuning, Since{1},
              Applies(OptionScope::Path, Protocols::All, Announced::Always, Directives::Shared),
              Shown::All,
              "send a percentage of the requests (`share`, 1 to 99) to the backends with the given "
              "`label`"},
    OptionRow{option_key::error_page, &Options::error_page, codec::error_page, option_role::tuning,
              Since{2},
              Applies(OptionScope::Path, Protocols::Http, Announced::Always, Directives::Own),
              Shown::Nothing, "an HTML file (UTF-8, up to 12 kB) to show when no backend responds"},
    OptionRow{option_key::rate_limit, &Options::rate_limit, codec::rate_limit, option_role::tuning,
              Since{2},
              Applies(OptionScope::Path, Protocols::Http, Announced::Always, Directives::Own),
              Shown::All,
              "limit how many requests a client may send to each balancer per second or minute; by "
              "default, `burst` equals that limit"},
    OptionRow{option_key::maintenance_page, &Options::maintenance_page, codec::error_page,
              option_role::tuning, Since{2},
              Applies(OptionScope::Path, Protocols::Http, Announced::Always, Directives::Shared),
              Shown::Nothing,
              "an HTML file to show during [maintenance](deployments.md#maintenance-mode)"},
    OptionRow{
        option_key::application_host, &Options::application_host, codec::host,
        option_role::essential, Since{4},
        Applies(OptionScope::Target, Protocols::All, Announced::UnlessLocal, Directives::Shared),
        Shown::All,
        "the address of [a device that does not run Scrimp LB](recipes.md#serve-another-device)"},
    OptionRow{
        option_key::forward_auth, &Options::forward_auth, codec::forward_auth,
        guard_rule::login_service, Since{4},
        Applies(OptionScope::Path, Protocols::Http, Announced::Always, Directives::Own), Shown::All,
        "check each request with an [authentication service](access-control.md#single-sign-on)"},
    OptionRow{
        option_key::satisfy, &Options::satisfy, codec::satisfy, option_role::exception, Since{4},
        Applies(OptionScope::Path, Protocols::Http, Announced::Always, Directives::Shared),
        Shown::All,
        "`all` requires both an address in `allow` and authentication; `any` accepts either one",
        R"("all")"},
    OptionRow{
        option_key::strip_prefix, &Options::strip_prefix, codec::flag, option_role::essential,
        Since{4},
        Applies(OptionScope::Site, Protocols::Http, Announced::Always, Directives::Shared),
        Shown::All,
        "remove the path prefix from requests, and add it back to the application's redirects",
        "false"},
    OptionRow{
        option_key::redirect_to, &Options::redirect_to, codec::site_url, option_role::essential,
        Since{4}, Applies(OptionScope::Path, Protocols::Http, Announced::Always, Directives::Own),
        Shown::All, "redirect all requests to this domain or URL, keeping the path and query"},
    OptionRow{option_key::host_header, &Options::host_header, codec::host_and_port,
              option_role::tuning, Since{4},
              Applies(OptionScope::Path, Protocols::Http, Announced::Always, Directives::Own),
              Shown::All, "the `Host` header and TLS server name to send to the application"},
    OptionRow{option_key::tls_passthrough, &Options::tls_passthrough, codec::flag,
              option_role::essential, Since{4},
              Applies(OptionScope::Site, Protocols::All, Announced::Always, Directives::Shared),
              Shown::All, "forward TLS connections by server name (SNI) without decrypting them",
              "false"},
    OptionRow{
        option_key::client_ca, &Options::client_ca, codec::certificates, guard_rule::authorities,
        Since{4}, Applies(OptionScope::Site, Protocols::All, Announced::Always, Directives::Own),
        Shown::Nothing, "require a client certificate (mTLS) from an authority in this PEM file"},
    OptionRow{option_key::buffer_uploads, &Options::buffer_uploads, codec::flag,
              option_role::tuning, Since{4},
              Applies(OptionScope::Path, Protocols::Http, Announced::Always, Directives::Own),
              Shown::All,
              "buffer each request body and send it with its length; `body-limit` then defaults to "
              "`100m`",
              "false"},
    // No other balancer gets these two, so they need no new level.
    OptionRow{
        option_key::folder, &Options::folder, codec::folder, option_role::essential, Since{4},
        Applies(OptionScope::Target, Protocols::Http, Announced::UnlessLocal, Directives::Own),
        Shown::All, "serve the [static files](static-sites.md) in this folder on the balancer"},
    OptionRow{
        option_key::application_socket, &Options::application_socket, codec::socket_path,
        option_role::essential, Since{4},
        Applies(OptionScope::Target, Protocols::Http, Announced::UnlessLocal, Directives::Shared),
        Shown::All, "connect to this Unix socket on the balancer instead of a port"},
    OptionRow{option_key::plain_http, &Options::plain_http, codec::flag, option_role::essential,
              Since{5},
              Applies(OptionScope::Site, Protocols::Http, Announced::Always, Directives::Shared),
              Shown::All, "serve `listen-port` without TLS", "false"},
    OptionRow{option_key::cors_origins, &Options::cors_origins, codec::origins, option_role::tuning,
              Since{5},
              Applies(OptionScope::Path, Protocols::Http, Announced::Always, Directives::Own),
              Shown::All, "allow cross-origin (CORS) requests from these origins, or from `*`"},
    // Only the balancer that serves the folder receives this option, so it needs no new level.
    OptionRow{
        option_key::spa, &Options::spa, codec::flag, option_role::tuning, Since{4},
        Applies(OptionScope::Path, Protocols::Http, Announced::UnlessLocal, Directives::Shared),
        Shown::All,
        "serve a folder's `index.html` for the deep links of a [single-page "
        "application](static-sites.md#single-page-applications)",
        "false"},
    OptionRow{option_key::standby, &Options::standby, codec::flag, option_role::essential, Since{6},
              Applies(OptionScope::Backend, Protocols::All, Announced::Always, Directives::Shared),
              Shown::All,
              "use this backend as a [standby](high-availability.md#use-a-standby), only while no "
              "regular backend is healthy",
              "false"},
    OptionRow{option_key::concurrency_limit, &Options::concurrency_limit, codec::request_count,
              option_role::tuning, Since{7},
              Applies(OptionScope::Path, Protocols::Http, Announced::Always, Directives::Own),
              Shown::All,
              "limit the [concurrent requests](requests.md#concurrent-requests) from each "
              "balancer; further requests wait for their turn"},
    OptionRow{option_key::backend_keepalive, &Options::backend_keepalive, codec::flag,
              option_role::tuning, Since{7},
              Applies(OptionScope::Path, Protocols::Http, Announced::Always, Directives::Shared),
              Shown::All,
              "reuse connections to the application. Turn this off if the application closes them "
              "while it runs, as gunicorn does with `--max-requests`",
              "true"},
    OptionRow{option_key::underscore_headers, &Options::underscore_headers, codec::flag,
              option_role::tuning, Since{8},
              Applies(OptionScope::Site, Protocols::Http, Announced::Always, Directives::Own),
              Shown::All,
              "forward [request headers with an underscore](requests.md#request-headers) even if "
              "your own sites in the proxy share the port",
              "false"},
    OptionRow{option_key::cache, &Options::cache, codec::flag, option_role::tuning, Since{8},
              Applies(OptionScope::Path, Protocols::Http, Announced::Always, Directives::Own),
              Shown::All,
              "keep [copies of public pages](cache.md) on the balancer, and serve them also while "
              "no backend works",
              "false"},
    OptionRow{option_key::cache_lifetime, &Options::cache_lifetime, codec::silence,
              option_role::tuning, Since{8},
              Applies(OptionScope::Path, Protocols::Http, Announced::Always, Directives::Own),
              Shown::All,
              "[cache](cache.md) public pages for this time if the application sets no lifetime; "
              "implies `cache`"},
    OptionRow{option_key::auth_check, &Options::auth_check, codec::path_or_off, option_role::tuning,
              Since{9},
              Applies(OptionScope::Path, Protocols::Http, Announced::Always, Directives::Shared),
              Shown::All,
              "a path that `forward-auth` must deny to anonymous visitors, or `off`. The site is "
              "[closed](health.md#authentication-services) while the service allows that path; the "
              "default is the front page"},
    OptionRow{option_key::shared_data, &Options::shared_data, codec::flag, option_role::tuning,
              Since{9},
              Applies(OptionScope::Backend, Protocols::All, Announced::Always, Directives::Shared),
              Shown::All,
              "the primary and the standby use the same data, or have none, so the site always "
              "[fails back](health.md#failback) automatically",
              "false"},
    OptionRow{option_key::share, &Options::share, codec::share_links, guard_rule::links, Since{10},
              Applies(OptionScope::Path, Protocols::Http, Announced::Always, Directives::Own),
              Shown::Nothing,
              "the [links](links-and-bots.md#share-a-site-with-a-link) that `scrimplb share` has "
              "created"},
    OptionRow{option_key::bots, &Options::bots, codec::bots, option_role::tuning, Since{10},
              Applies(OptionScope::Path, Protocols::Http, Announced::Always, Directives::Own),
              Shown::All,
              "[reject AI crawlers and scrapers](links-and-bots.md#block-bots); `challenge` also "
              "tests browsers",
              R"("allow")"},
    OptionRow{
        option_key::php, &Options::php, codec::flag, option_role::essential, Since{10},
        Applies(OptionScope::Target, Protocols::Http, Announced::UnlessLocal, Directives::Own),
        Shown::All, "run the folder as a [PHP application](php.md)", "false"},
    OptionRow{
        option_key::php_fpm, &Options::php_fpm, codec::socket_or_port, option_role::essential,
        Since{10},
        Applies(OptionScope::Target, Protocols::Http, Announced::UnlessLocal, Directives::Own),
        Shown::All, "where php-fpm listens, if not at `/run/php/php-fpm.sock`; implies `php`"},
    OptionRow{option_key::tls, &Options::tls, codec::flag, option_role::essential, Since{10},
              Applies(OptionScope::Site, Protocols::All, Announced::Always, Directives::Shared),
              Shown::All, "[terminate TLS](tcp-udp.md#add-tls) for a TCP site", "false"},
    OptionRow{
        option_key::publish, &Options::publish, codec::paths, option_role::tuning, Since{10},
        Applies(OptionScope::Target, Protocols::Http, Announced::UnlessLocal, Directives::Own),
        Shown::All, "[consent](requests.md#htaccess-files) to serve closed parts of the folder"},
};

/// Calls `visit` with each row, in order.
template <class Visit>
void for_each_option(Visit visit) {
    std::apply([&visit](const auto&... row) { (visit(row), ...); }, option_rows);
}

/// The keys of the options for whose rows `holds` is true.
template <class Holds>
std::vector<std::string_view> keys_where(Holds holds) {
    std::vector<std::string_view> keys;
    for_each_option([&](const auto& row) {
        if (holds(row)) keys.push_back(row.key);
    });
    return keys;
}

/// Returns where the option with this key applies, or null if there is no such option.
[[nodiscard]] inline const Applies* where_applies(std::string_view key) {
    const Applies* found = nullptr;
    for_each_option([&](const auto& row) {
        if (row.key == key) found = &row.applies;
    });
    return found;
}

/// Calls `visit` with the row of each guard, in order.
template <class Visit>
void for_each_guard(Visit visit) {
    for_each_option([&]<class Row>(const Row& row) {
        if constexpr (Row::is_guard) visit(row);
    });
}

}  // namespace scrimp::service

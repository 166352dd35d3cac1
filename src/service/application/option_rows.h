// The table of an application's options. A new option needs a member of Options and a row here.
//
// Files, announcements, overrides, the schema, the manual, the redaction and the variables of a
// custom template all follow the table. So do the merging and the memory of guards, and what
// earlier balancers may serve. Run `./dev reference` after a change. Announcements and stored
// digests list options in the order of the rows, so add new rows at the end.
#pragma once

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
    Shown shown;
    std::string_view help;
    /// What all proxies do without the option, as JSON. Empty: nothing, or it depends on the proxy.
    std::string_view default_json{};

    [[nodiscard]] bool is_set(const Options& options) const { return options.*member != Member{}; }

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
              Shown::All, "how the next request is assigned to a backend", R"("round-robin")"},
    OptionRow{option_key::sticky_cookie, &Options::sticky_cookie, codec::cookie_name,
              option_role::tuning, Since{1}, Shown::All,
              "a cookie of this name keeps a client on its backend"},
    OptionRow{option_key::paths, &Options::paths, codec::paths, option_role::tuning, Since{1},
              Shown::All, "the application serves only these paths of its domains"},
    OptionRow{option_key::body_limit, &Options::body_limit_bytes, codec::size, option_role::tuning,
              Since{1}, Shown::All, R"(a request with a longer body gets 413; `"0"`: no limit)"},
    OptionRow{option_key::connect_timeout, &Options::connect_timeout, codec::connect_time,
              option_role::tuning, Since{1}, Shown::All,
              "how long a backend may take to accept a connection"},
    OptionRow{option_key::read_timeout, &Options::read_timeout, codec::silence, option_role::tuning,
              Since{1}, Shown::All, "the longest pause within a response"},
    OptionRow{option_key::send_timeout, &Options::send_timeout, codec::silence, option_role::tuning,
              Since{1}, Shown::All, "the longest pause within a request"},
    OptionRow{option_key::verify_backend, &Options::verify_backend, codec::flag,
              option_role::essential, Since{1}, Shown::All,
              "for `https` and `grpcs`: verify the backend's certificate with the balancer's "
              "`backend-ca-location`",
              "false"},
    OptionRow{option_key::proxy_protocol, &Options::proxy_protocol, codec::flag,
              option_role::tuning, Since{1}, Shown::All,
              "the backend gets the client's address by the PROXY protocol", "false"},
    OptionRow{option_key::allow, &Options::allow, codec::networks, guard_rule::allow, Since{1},
              Shown::All, "only these clients are admitted; others get 403"},
    OptionRow{option_key::deny, &Options::deny, codec::networks, guard_rule::deny, Since{1},
              Shown::All, "these clients get 403, even if `allow` has them"},
    OptionRow{option_key::basic_auth, &Options::basic_auth, codec::credentials,
              guard_rule::password, Since{1}, Shown::Nothing,
              "clients need a password; `serve` and `set` ask for it if you name only the user"},
    OptionRow{option_key::skip_auth_preflight, &Options::skip_auth_preflight, codec::flag,
              option_role::exception, Since{2}, Shown::All, "CORS preflight requests need no login",
              "false"},
    OptionRow{
        option_key::www, &Options::www, codec::www, option_role::tuning, Since{1}, Shown::All,
        "a redirect, 301, to the name with `www.` or without, where the application has both"},
    OptionRow{option_key::redirects, &Options::redirects, codec::redirects, option_role::tuning,
              Since{1}, Shown::All, "redirects from an exact path to a path or a URL"},
    OptionRow{option_key::request_headers, &Options::request_headers, codec::request_headers,
              option_role::tuning, Since{1}, Shown::Nothing,
              "sets a header for the backend, or removes it with `null`"},
    OptionRow{option_key::response_headers, &Options::response_headers, codec::response_headers,
              option_role::tuning, Since{1}, Shown::Nothing,
              "sets a header for the client, or removes it with `null`"},
    OptionRow{option_key::compression, &Options::compression, codec::flag, option_role::tuning,
              Since{1}, Shown::All, "compress responses with gzip", "true"},
    OptionRow{option_key::hsts, &Options::hsts, codec::flag, option_role::tuning, Since{1},
              Shown::All, "send `Strict-Transport-Security`, for two years", "true"},
    OptionRow{option_key::security_headers, &Options::security_headers, codec::flag,
              option_role::tuning, Since{1}, Shown::All,
              "send `X-Content-Type-Options`, `X-Frame-Options` and `Referrer-Policy`", "true"},
    OptionRow{
        option_key::canary, &Options::canary, codec::canary, option_role::tuning, Since{1},
        Shown::All,
        "all backends with this `label` together get `share` percent of the traffic, 1 to 99"},
    OptionRow{option_key::error_page, &Options::error_page, codec::error_page, option_role::tuning,
              Since{2}, Shown::Nothing,
              "an HTML file in UTF-8, up to 12 kB, for clients that no backend answers"},
    OptionRow{option_key::rate_limit, &Options::rate_limit, codec::rate_limit, option_role::tuning,
              Since{2}, Shown::All,
              "requests of a client in a second or minute, on each balancer; at once as many, or "
              "`burst`"},
    OptionRow{option_key::maintenance_page, &Options::maintenance_page, codec::error_page,
              option_role::tuning, Since{2}, Shown::Nothing,
              "replaces `error-page` while the application is in [maintenance](health.md)"},
    OptionRow{
        option_key::application_host, &Options::application_host, codec::host,
        option_role::essential, Since{4}, Shown::All,
        "the application runs on this [device without a node](recipes.md#a-device-without-a-node)"},
    OptionRow{
        option_key::forward_auth, &Options::forward_auth, codec::forward_auth,
        guard_rule::login_service, Since{4}, Shown::All,
        "another application checks each request: [a login in front](recipes.md#a-login-in-front)"},
    OptionRow{option_key::satisfy, &Options::satisfy, codec::satisfy, option_role::exception,
              Since{4}, Shown::All,
              "`any`: clients in `allow` need no login, and others get in with one", R"("all")"},
    OptionRow{option_key::strip_prefix, &Options::strip_prefix, codec::flag, option_role::essential,
              Since{4}, Shown::All,
              "remove the entry of `paths` from each request, and add it to redirects", "false"},
    OptionRow{option_key::redirect_to, &Options::redirect_to, codec::site_url,
              option_role::essential, Since{4}, Shown::All,
              "redirect each request there, with its path and query; needs no `application-port`"},
    OptionRow{option_key::host_header, &Options::host_header, codec::host_and_port,
              option_role::tuning, Since{4}, Shown::All,
              "the `Host` that the application gets, and the name in TLS to it"},
    OptionRow{option_key::tls_passthrough, &Options::tls_passthrough, codec::flag,
              option_role::essential, Since{4}, Shown::All,
              "pass TLS on by the name in the handshake: the application has the certificate",
              "false"},
    OptionRow{option_key::client_ca, &Options::client_ca, codec::certificates,
              guard_rule::authorities, Since{4}, Shown::Nothing,
              "a PEM file: clients need a certificate of one of these authorities"},
    OptionRow{
        option_key::buffer_uploads, &Options::buffer_uploads, codec::flag, option_role::tuning,
        Since{4}, Shown::All,
        "the application gets each body whole, with its length; `body-limit` is `100m` by default",
        "false"},
    // No other balancer gets these two, so they need no new level.
    OptionRow{option_key::folder, &Options::folder, codec::folder, option_role::essential, Since{4},
              Shown::All,
              "on a balancer, in place of a port: serve the [static "
              "files](guide.md#static-files-and-sockets) of this folder"},
    OptionRow{option_key::application_socket, &Options::application_socket, codec::socket_path,
              option_role::essential, Since{4}, Shown::All,
              "on a balancer, in place of a port: the application listens on this Unix socket"},
    OptionRow{option_key::plain_http, &Options::plain_http, codec::flag, option_role::essential,
              Since{5}, Shown::All,
              "clients use no TLS on `listen-port`, as on the balancer's `http-port`", "false"},
    OptionRow{option_key::cors_origins, &Options::cors_origins, codec::origins, option_role::tuning,
              Since{5}, Shown::All,
              "scripts of these origins, or of `*`, may read the answers; the balancer answers "
              "CORS preflights"},
    // Only the balancer that serves the folder receives this option, so it needs no new level.
    OptionRow{option_key::spa, &Options::spa, codec::flag, option_role::tuning, Since{4},
              Shown::All,
              "for a folder: serve `index.html` for the deep links of a [single-page "
              "application](guide.md#static-sites)",
              "false"},
    OptionRow{option_key::standby, &Options::standby, codec::flag, option_role::essential, Since{6},
              Shown::All,
              "use this backend as a [standby](health.md#a-standby): it receives requests only "
              "while no regular backend is healthy",
              "false"},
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

/// Calls `visit` with the row of each guard, in order.
template <class Visit>
void for_each_guard(Visit visit) {
    for_each_option([&]<class Row>(const Row& row) {
        if constexpr (Row::is_guard) visit(row);
    });
}

}  // namespace scrimp::service

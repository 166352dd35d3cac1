// The table of an application's options. A new option needs a member of Options and a row here.
//
// Files, announcements, overrides, the schema, the manual, the redaction and the variables of a
// custom template all follow the table. Run `./dev reference` after a change. Announcements and
// stored digests list options in the order of the rows, so add new rows at the end.
#pragma once

#include <optional>
#include <string_view>
#include <tuple>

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

template <class Member>
struct OptionRow {
    std::string_view key;
    Member Options::* member;
    const Codec<typename ValueOf<Member>::Type>& codec;
    Shown shown;
    std::string_view help;
    /// What all proxies do without the option, as JSON. Empty: nothing, or it depends on the proxy.
    std::string_view default_json{};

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
    OptionRow{option_key::balance, &Options::balance, codec::balance, Shown::All,
              "how the next request is assigned to a backend", R"("round-robin")"},
    OptionRow{option_key::sticky_cookie, &Options::sticky_cookie, codec::cookie_name, Shown::All,
              "a cookie of this name keeps a client on its backend"},
    OptionRow{option_key::paths, &Options::paths, codec::paths, Shown::All,
              "the application serves only these paths of its domains"},
    OptionRow{option_key::body_limit, &Options::body_limit_bytes, codec::size, Shown::All,
              R"(a request with a longer body gets 413; `"0"`: no limit)"},
    OptionRow{option_key::connect_timeout, &Options::connect_timeout, codec::connect_time,
              Shown::All, "how long a backend may take to accept a connection"},
    OptionRow{option_key::read_timeout, &Options::read_timeout, codec::silence, Shown::All,
              "the longest pause within a response"},
    OptionRow{option_key::send_timeout, &Options::send_timeout, codec::silence, Shown::All,
              "the longest pause within a request"},
    OptionRow{option_key::verify_backend, &Options::verify_backend, codec::flag, Shown::All,
              "for `https` and `grpcs`: verify the backend's certificate with the balancer's "
              "`backend-ca-location`",
              "false"},
    OptionRow{option_key::proxy_protocol, &Options::proxy_protocol, codec::flag, Shown::All,
              "the backend gets the client's address by the PROXY protocol", "false"},
    OptionRow{option_key::allow, &Options::allow, codec::networks, Shown::All,
              "only these clients are admitted; others get 403"},
    OptionRow{option_key::deny, &Options::deny, codec::networks, Shown::All,
              "these clients get 403, even if `allow` has them"},
    OptionRow{option_key::basic_auth, &Options::basic_auth, codec::credentials, Shown::Nothing,
              "clients need a password; `openssl passwd -6` makes a hash"},
    OptionRow{option_key::skip_auth_preflight, &Options::skip_auth_preflight, codec::flag,
              Shown::All, "CORS preflight requests need no login", "false"},
    OptionRow{
        option_key::www, &Options::www, codec::www, Shown::All,
        "a redirect, 301, to the name with `www.` or without, where the application has both"},
    OptionRow{option_key::redirects, &Options::redirects, codec::redirects, Shown::All,
              "redirects from an exact path to a path or a URL"},
    OptionRow{option_key::request_headers, &Options::request_headers, codec::request_headers,
              Shown::Nothing, "sets a header for the backend, or removes it with `null`"},
    OptionRow{option_key::response_headers, &Options::response_headers, codec::response_headers,
              Shown::Nothing, "sets a header for the client, or removes it with `null`"},
    OptionRow{option_key::compression, &Options::compression, codec::flag, Shown::All,
              "compress responses with gzip", "true"},
    OptionRow{option_key::hsts, &Options::hsts, codec::flag, Shown::All,
              "send `Strict-Transport-Security`, for two years", "true"},
    OptionRow{option_key::security_headers, &Options::security_headers, codec::flag, Shown::All,
              "send `X-Content-Type-Options`, `X-Frame-Options` and `Referrer-Policy`", "true"},
    OptionRow{
        option_key::canary, &Options::canary, codec::canary, Shown::All,
        "all backends with this `label` together get `share` percent of the traffic, 1 to 99"},
    OptionRow{option_key::error_page, &Options::error_page, codec::error_page, Shown::Nothing,
              "an HTML file in UTF-8, up to 12 kB, for clients that no backend answers"},
    OptionRow{option_key::rate_limit, &Options::rate_limit, codec::rate_limit, Shown::All,
              "requests of a client in a second or minute, on each balancer; at once as many, or "
              "`burst`"},
    OptionRow{option_key::maintenance_page, &Options::maintenance_page, codec::error_page,
              Shown::Nothing,
              "replaces `error-page` while the application is in [maintenance](health.md)"},
    OptionRow{
        option_key::application_host, &Options::application_host, codec::host, Shown::All,
        "the application runs on this [device without a node](recipes.md#a-device-without-a-node)"},
    OptionRow{
        option_key::forward_auth, &Options::forward_auth, codec::forward_auth, Shown::All,
        "another application checks each request: [a login in front](recipes.md#a-login-in-front)"},
    OptionRow{option_key::satisfy, &Options::satisfy, codec::satisfy, Shown::All,
              "`any`: clients in `allow` need no login, and others get in with one", R"("all")"},
    OptionRow{option_key::strip_prefix, &Options::strip_prefix, codec::flag, Shown::All,
              "remove the entry of `paths` from each request, and add it to redirects", "false"},
    OptionRow{option_key::redirect_to, &Options::redirect_to, codec::site_url, Shown::All,
              "redirect each request there, with its path and query; needs no `application-port`"},
    OptionRow{option_key::host_header, &Options::host_header, codec::host_and_port, Shown::All,
              "the `Host` that the application gets, and the name in TLS to it"},
    OptionRow{option_key::tls_passthrough, &Options::tls_passthrough, codec::flag, Shown::All,
              "pass TLS on by the name in the handshake: the application has the certificate",
              "false"},
    OptionRow{option_key::client_ca, &Options::client_ca, codec::certificates, Shown::Nothing,
              "a PEM file: clients need a certificate of one of these authorities"},
    OptionRow{
        option_key::buffer_uploads, &Options::buffer_uploads, codec::flag, Shown::All,
        "the application gets each body whole, with its length; `body-limit` is `100m` by default",
        "false"},
};

/// Calls `visit` with each row, in order.
template <class Visit>
void for_each_option(Visit visit) {
    std::apply([&visit](const auto&... row) { (visit(row), ...); }, option_rows);
}

}  // namespace scrimp::service

#include "proxy/generator/login.h"

#include <algorithm>
#include <array>
#include <set>

#include "base/bytes.h"
#include "base/strings.h"
#include "proxy/generator/defaults.h"
#include "proxy/generator/prefix.h"
#include "service/application/option_values.h"

namespace scrimp::proxy {
namespace {

/// Of Authelia and Tinyauth, oauth2-proxy, and Authentik.
constexpr auto usual_identity = std::to_array<std::string_view>(
    {"remote-user", "remote-groups", "remote-email", "remote-name", "x-auth-request-user",
     "x-auth-request-email", "x-auth-request-groups", "x-auth-request-preferred-username",
     "x-authentik-username", "x-authentik-groups", "x-authentik-email", "x-authentik-name",
     "x-authentik-uid", "x-authentik-entitlements"});

/// What `openssl x509 -addtrust clientAuth` appends to a certificate. Without it, OpenSSL ends a
/// chain only at a certificate that has signed itself.
constexpr std::string_view trust_for_clients =
    "\x30\x0c\x30\x0a\x06\x08\x2b\x06\x01\x05\x05\x07\x03\x02";

}  // namespace

std::vector<std::string> identity_headers(const service::ForwardAuth& login) {
    std::set<std::string> names(usual_identity.begin(), usual_identity.end());
    for (const std::string& name : login.headers) names.insert(lower(name));
    return {names.begin(), names.end()};
}

std::vector<std::string> foreign_identity_headers(const service::Route& route) {
    if (!route.login_headers) return {};
    std::vector<std::string> names =
        identity_headers({.application = "", .headers = *route.login_headers});
    if (const auto& login = route.application.options->forward_auth) {
        for (const std::string& own : identity_headers(*login)) std::erase(names, own);
    }
    return names;
}

bool has_logins(const service::RoutingTable& table) {
    return std::ranges::any_of(table.routes, [](const service::Route& route) {
        return route.application.options->forward_auth.has_value();
    });
}

std::vector<std::string> all_spellings(const std::vector<std::string>& names) {
    std::vector<std::string> all;
    for (const std::string& name : names) {
        for (std::string& spelling : spellings_of(name)) all.push_back(std::move(spelling));
    }
    return all;
}

std::optional<service::Route> own_login_service(const service::Route& route) {
    if (route.login_upstreams.empty()) return std::nullopt;
    service::Route login{route.application, route.login_upstreams};
    const auto& tls = route.login_tls;
    login.application.protocol = tls ? service::Protocol::Https : service::Protocol::Http;
    login.application.options =
        service::SharedOptions(tls ? service::Options{.verify_backend = tls->verifies,
                                                      .host_header = tls->host,
                                                      .tls_name = tls->tls_name}
                                   : service::Options());
    return login;
}

std::string open_paths_pattern(const service::ForwardAuth& login) {
    std::string pattern;
    for (const std::string& path : login.open_paths) {
        std::string one = path_pattern(path);
        replace_all(one, "*", "[^/?]+");
        pattern += (pattern.empty() ? "^(?:" : "|") + one;
        if (!path.ends_with('/')) pattern += "(?:[/?]|$)";
    }
    return pattern + ")";
}

std::string client_ca_file(std::string_view pem) {
    constexpr std::size_t line_chars = 64;
    std::string file;
    for (const std::string& certificate : service::certificates_in_pem(pem)) {
        const std::string coded =
            base64_encode(base64_decode(certificate).value_or("").append(trust_for_clients));
        file += "-----BEGIN TRUSTED CERTIFICATE-----\n";
        for (std::size_t at = 0; at < coded.size(); at += line_chars)
            file.append(coded, at, line_chars).append("\n");
        file += "-----END TRUSTED CERTIFICATE-----\n";
    }
    // The names that clients are sent come from the usual form only.
    return file.append(pem);
}

std::set<std::string_view> client_cas(const service::RoutingTable& table) {
    std::set<std::string_view> found;
    for (const service::Route& route : table.routes)
        found.insert(route.application.options->client_ca);
    found.erase("");
    return found;
}

bool has_several_client_cas(const service::RoutingTable& table) {
    return client_cas(table).size() > 1;
}

}  // namespace scrimp::proxy

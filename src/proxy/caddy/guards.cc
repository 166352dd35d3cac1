#include "proxy/caddy/guards.h"

#include <cctype>
#include <set>
#include <string>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/bytes.h"
#include "proxy/caddy/handlers.h"
#include "proxy/caddy/hold.h"
#include "proxy/caddy/route.h"
#include "proxy/caddy/tls.h"
#include "proxy/generator/cors.h"
#include "proxy/generator/login.h"
#include "service/application/access_control.h"

namespace scrimp::proxy {
namespace {

/// Caddy would remove the headers that a client names in Connection, also those of the login.
constexpr std::string_view only_upgrade =
    R"("replace": {"Connection": [{"search_regexp": "(?i)^(?:.*(upgrade).*|.*)$", "replace": "$1"}]})";

std::string unless(const std::vector<std::string>& matchers, const std::string& handlers) {
    if (matchers.empty()) return handlers;
    return caddy::only_for(fmt::format(R"({{"not": [{}]}})", fmt::join(matchers, ", ")), handlers);
}

/// Matches the base64 of "USER:" and any password. The last digit may include bits of the password.
std::string user_pattern(const std::string& user) {
    const std::size_t last = ((user.size() + 1) * 8 - 1) / 6;
    std::set<char> digits;
    for (int next = 0; next < 256; next += 16)
        digits.insert(base64_encode(user + ':' + static_cast<char>(next))[last]);
    return fmt::format("\\Q{}\\E[{}]", base64_encode(user + ':').substr(0, last),
                       fmt::join(digits, ""));
}

/// For an unknown user Caddy computes a bcrypt hash of cost 14, which takes a second. This handler
/// clears such credentials, so that the request is rejected without a hash.
std::string clear_unknown_users(const std::vector<service::Credential>& credentials) {
    std::vector<std::string> users;
    users.reserve(credentials.size());
    for (const auto& each : credentials) users.push_back(user_pattern(each.user));
    return fmt::format(
        R"({{"handler": "headers", "request": {{"replace": {{"Authorization": )"
        R"([{{"search_regexp": {}, "replace": "$1"}}]}}}}}})",
        json_string(fmt::format("^(?:((?i:basic) (?:{}).*)|.*)$", fmt::join(users, "|"))));
}

std::string password_check(const std::vector<service::Credential>& credentials) {
    std::string accounts;
    for (const auto& [user, hash] : credentials) {
        accounts +=
            fmt::format(R"({}{{"username": {}, "password": "{}"}})", accounts.empty() ? "" : ", ",
                        json_string(user), base64_encode(std::string_view(hash)));
    }
    // Without the cache each request would cost a bcrypt computation.
    return fmt::format(R"({{"handler": "authentication", "providers": {{"http_basic": {{"hash": )"
                       R"({{"algorithm": "bcrypt"}}, "accounts": [{}], "hash_cache": {{}}}}}}}})",
                       accounts);
}

/// As Go has it: "Remote-User".
std::string canonical_header(std::string name) {
    for (std::size_t i = 0; i < name.size(); ++i) {
        if (i == 0 || name[i - 1] == '-') name[i] = static_cast<char>(std::toupper(name[i]));
    }
    return name;
}

std::string open_matcher(const service::ForwardAuth& login) {
    return fmt::format(R"({{{}, "not": [{{{}}}]}})",
                       caddy::target_matches(open_paths_pattern(login)),
                       caddy::target_matches(unclear_path_pattern));
}

/// Requests continue behind it only after status 2xx, with the variables of `kept`.
std::string question(const RenderOptions& options, const service::ForwardAuth& login,
                     const service::Route& service, std::string_view kept) {
    std::vector<std::string> upstreams;
    upstreams.reserve(service.upstreams.size());
    for (const auto& each : service.upstreams)
        upstreams.push_back(fmt::format(R"({{"dial": "{}"}})", each.endpoint.text()));
    const CaddyRequest request = caddy_request(options);
    std::string told = fmt::format(
        R"("X-Forwarded-For": ["{0}"], "X-Real-IP": ["{0}"], "X-Forwarded-Proto": ["{1}"], )"
        R"("X-Forwarded-Host": ["{2}"], "X-Forwarded-Method": ["{3}"], )"
        R"("X-Forwarded-Uri": ["{4}"], "X-Original-Method": ["{3}"], )"
        R"("X-Original-URL": ["{1}://{2}{4}"])",
        request.client, request.scheme.empty() ? "{http.request.scheme}" : request.scheme,
        request.host.empty() ? "{http.request.hostport}" : request.host, "{http.request.method}",
        "{http.request.uri}");
    std::string tls;
    if (const service::Options& its = *service.application.options;
        speaks_tls(service.application.protocol)) {
        told += fmt::format(R"(, "Host": ["{}"])", its.host_header);
        tls = R"(, "versions": ["1.1"], "tls": )" + caddy_backend_tls(options, its);
    }
    const std::string connecting = fmt::format(
        R"("upstreams": [{}], "load_balancing": {{"selection_policy": {{"policy": )"
        R"("round_robin"}}, "retries": {}, "try_interval": "2ms"}}, "transport": {{"protocol": )"
        R"("http", "dial_timeout": "{}s", "response_header_timeout": "{}s", "keep_alive": )"
        R"({{"idle_timeout": "{}s"}}{}}})",
        fmt::join(upstreams, ", "), 2 * upstreams.size(), default_connect_timeout.count(),
        default_transfer_timeout.count(), backend_idle_timeout.count(), tls);
    // Without a question mark Caddy would keep the request's query.
    const std::string uri = login.path + (login.path.find('?') == std::string::npos ? "?" : "");
    return fmt::format(
        R"({{"handler": "reverse_proxy", {}, "rewrite": {{"method": "GET", "uri": "{}"}}, )"
        R"("headers": {{"request": {{"delete": ["Upgrade", "Connection"], "set": {{{}}}}}}}, )"
        R"("handle_response": [{{"match": {{"status_code": [2]}}, "routes": [{{"handle": )"
        R"([{{"handler": "copy_response_headers", "include": ["Set-Cookie"]}}, )"
        R"({{"handler": "vars"{}}}]}}]}}]}})",
        connecting, uri, told, kept);
}

}  // namespace

void write_caddy_admission(JsonWriter& json, const RenderOptions& caddy,
                           const service::Options& options) {
    const auto reject = [&json](std::string_view match) {
        json.raw(caddy::instead(match, caddy::answer_with(403)));
    };
    if (!options.deny.empty()) reject(caddy_client_from(caddy, options.deny));
    if (!options.allow.empty() && !needs_either(options)) {
        reject(fmt::format(R"({{"not": [{}]}})", caddy_client_from(caddy, options.allow)));
    }
}

void write_caddy_client_check(JsonWriter& json, const service::Options& options) {
    const auto refuse = [&json](std::string_view match, int status) {
        json.raw(caddy::instead(match, caddy::answer_with(status)));
    };
    if (options.client_ca.empty()) return;
    // The handshake's name has decided which authorities were asked for.
    refuse(R"({"protocol": "http"})", 403);
    refuse(R"({"expression": "{http.request.tls.server_name} != {http.request.host}"})", 421);
    // Newer versions have a fingerprint and a subject also without a certificate.
    refuse(R"({"not": [{"vars_regexp": {"{http.request.tls.client.certificate_der_base64}": )"
           R"({"pattern": "^M[A-Za-z0-9+/=]{64,}$"}}}]})",
           403);
}

void write_caddy_logins(JsonWriter& json, const RenderOptions& caddy, const service::Route& route,
                        const service::Route* service) {
    const service::Options& options = *route.application.options;
    std::vector<std::string> exempt;
    if (forwards_preflights(options)) exempt.emplace_back(caddy::preflight);
    if (needs_either(options)) exempt.push_back(caddy_client_from(caddy, options.allow));
    if (const auto& users = options.basic_auth; !users.empty())
        json.raw(unless(exempt, clear_unknown_users(users) + ", " + password_check(users)));
    if (!options.forward_auth) return;
    if (!options.forward_auth->open_paths.empty())
        exempt.push_back(open_matcher(*options.forward_auth));
    if (route.is_login_held) {
        const std::string hold = caddy_hold(caddy, route);
        json.raw(route.is_held ? hold : unless(exempt, hold));
    }
    std::string kept;
    const std::vector<std::string> identity = identity_headers(*options.forward_auth);
    std::vector<std::string> copies;
    for (const std::string& name : identity) {
        // A variable is empty for a missing header, where `headers` would keep the placeholder.
        const std::string variable = fmt::format("scrimp_user_{}", copies.size());
        kept += fmt::format(R"(, "{}": "{{http.reverse_proxy.header.{}}}")", variable,
                            canonical_header(name));
        copies.push_back(
            unless({fmt::format(R"({{"vars": {{"{}": [""]}}}})", variable)},
                   caddy::set_header(name, fmt::format("{{http.vars.{}}}", variable))));
    }
    json.raw(unless(exempt, service == nullptr
                                ? caddy_page(options.error_page)
                                : question(caddy, *options.forward_auth, *service, kept)));
    json.raw(fmt::format(R"({{"handler": "headers", "request": {{"delete": {}, {}}}}})",
                         json_strings(all_spellings(identity)), only_upgrade));
    json.raw(unless(exempt, fmt::to_string(fmt::join(copies, ", "))));
}

void write_caddy_foreign_identity(JsonWriter& json, const service::Route& route) {
    const std::vector<std::string> names = all_spellings(foreign_identity_headers(route));
    if (names.empty()) return;
    json.raw(fmt::format(R"({{"handler": "headers", "request": {{"delete": {}}}}})",
                         json_strings(names)));
}

}  // namespace scrimp::proxy

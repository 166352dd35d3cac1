// What all proxies share for logins: by another service (`forward-auth`), and by certificates of
// clients (`client-ca`).
//
// A login service gets a GET with the headers of the client's request, and with X-Forwarded-Method,
// -Proto, -Host and -Uri. Status 2xx admits the request, and the client gets its cookies. Any other
// answer goes to the client.
#pragma once

#include <cstddef>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "service/application/options.h"
#include "service/table/routing_table.h"

namespace scrimp::proxy {

/// Cookies of a login service's answer that reach the client. oauth2-proxy splits a large session
/// into cookies of 4 kB.
inline constexpr std::size_t login_cookies_max = 4;

/// The headers that an application gets from the login service's answer, and never from a client.
/// Sorted, in lower case.
[[nodiscard]] std::vector<std::string> identity_headers(const service::ForwardAuth& login);

/// The headers that are removed because the route shares a domain with a login, without those of
/// its own login. Sorted, in lower case.
[[nodiscard]] std::vector<std::string> foreign_identity_headers(const service::Route& route);

/// Whether a route has `forward-auth`.
[[nodiscard]] bool has_logins(const service::RoutingTable& table);

/// The spellings_of() each name.
[[nodiscard]] std::vector<std::string> all_spellings(const std::vector<std::string>& names);

/// A route to Route::login_upstreams; nothing if there are none. It has only the options for TLS:
/// `host-header` and `verify-backend`.
[[nodiscard]] std::optional<service::Route> own_login_service(const service::Route& route);

// Patterns for the target of a request as it was sent, with its query. PCRE and RE2 understand
// them.

/// Matches below the open paths, of which there must be one.
[[nodiscard]] std::string open_paths_pattern(const service::ForwardAuth& login);
/// Matches paths that a server may read as another one, such as /open/..;/admin. These need a
/// login.
inline constexpr std::string_view unclear_path_pattern =
    R"re(^[^?]*(?:/[.][.]?(?:[/?]|$)|%2[EeFf5]|%5[Cc]|[;#\x5c]))re";

/// Has the subject of a client's certificate, as in RFC 2253.
inline constexpr std::string_view subject_header = "X-Forwarded-Client-Subject";

/// The file for OpenSSL with the authorities of `client-ca`. It admits the clients of an
/// intermediate authority without that of the root, whose other clients are not meant.
[[nodiscard]] std::string client_ca_file(std::string_view pem);

/// The different values of `client-ca` in the table. They refer to the table's options.
[[nodiscard]] std::set<std::string_view> client_cas(const service::RoutingTable& table);

/// Whether sites have different `client-ca`. No TLS session may be resumed then: the proxies would
/// take the certificate of one site's session for another site.
[[nodiscard]] bool has_several_client_cas(const service::RoutingTable& table);

}  // namespace scrimp::proxy

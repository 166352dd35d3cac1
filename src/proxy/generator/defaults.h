// Defaults that all proxies share unless an application sets an option, so that clients and
// backends notice no change of the engine. Each generator writes them in its own syntax.
#pragma once

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.h"
#include "service/application/application.h"
#include "service/application/options.h"
#include "service/table/places.h"

namespace scrimp::proxy {

/// Our pages have no single quote, backslash, dollar or percent sign, so that they can stand
/// between single quotes in any syntax.
#define SCRIMP_PAGE(title, sentence)                                                        \
    "<!doctype html><html lang=\"en\"><head><meta charset=\"utf-8\">"                       \
    "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">"              \
    "<title>" title                                                                         \
    "</title>"                                                                              \
    "<style>body{font:1.1em/1.6 system-ui,sans-serif;max-width:32em;margin:20vh auto;"      \
    "padding:0 1.5em;color:#223;background:#fafafa}h1{font-size:1.5em}"                     \
    "@media(prefers-color-scheme:dark){body{color:#dde;background:#16181d}}</style></head>" \
    "<body><h1>" title "</h1><p>" sentence "</p></body></html>"

/// Sent with status 503.
inline constexpr std::string_view unavailable_page =
    SCRIMP_PAGE("Temporarily unavailable",
                "No server can answer this request right now. Please try again in a moment.");
/// Sent with status 504, and without Retry-After: the application may still be at work.
inline constexpr std::string_view late_page =
    SCRIMP_PAGE("No answer in time",
                "The server has your request, but took too long to answer. It may still finish the "
                "work, so check the result before you repeat the request.");
/// The next three are sent with status 403. Messengers show their titles in previews.
inline constexpr std::string_view stranger_page =
    SCRIMP_PAGE("This site is private",
                "If you were sent a link to it, open that link in this browser, with cookies "
                "allowed. If the link no longer works, ask the person who sent it for a new one.");
inline constexpr std::string_view blocked_page = SCRIMP_PAGE(
    "Access denied", "This site does not accept requests from your address or program.");
/// The script reloads only if it has just set the cookie, so it cannot loop.
inline constexpr std::string_view browser_check_page = SCRIMP_PAGE(
    "Checking your browser",
    "This happens only once. If the site does not open, allow JavaScript and cookies for it, and "
    "reload this page.<script>var c=\"scrimplb_browser=1\",had=document.cookie.includes(c);"
    "document.cookie=c+\"; Path=/; Max-Age=31536000; SameSite=Lax\";"
    "if(!had&&document.cookie.includes(c))location.reload()</script>");
#undef SCRIMP_PAGE

/// Others may write a page of their own in the place of both.
inline constexpr std::string_view unavailable_page_type = "text/html; charset=utf-8";
/// Retry-After of unavailable_page: long enough to keep polite clients from flooding the proxy,
/// short compared with any repair.
inline constexpr int retry_after_seconds = 10;

/// Event streams are missing: compression would delay their events.
inline constexpr std::string_view page_type = "text/html";
inline constexpr std::array<std::string_view, 12> compressed_types = {
    "text/plain",       page_type,
    "text/css",         "text/xml",
    "text/javascript",  "application/javascript",
    "application/json", "application/manifest+json",
    "application/xml",  "application/rss+xml",
    "application/wasm", "image/svg+xml"};
/// Compressing a smaller answer saves no packet.
inline constexpr std::size_t compressed_bytes_min = 1024;

/// How much of a request body an HTTP/2 client may send before the proxy acknowledges it. Caddy's
/// default, which allows 25 MB/s at a round trip of 40 ms.
inline constexpr std::size_t http2_window_bytes = std::size_t{1} << 20;

/// A private network connects within milliseconds; two seconds allow for one lost SYN.
inline constexpr std::chrono::seconds default_connect_timeout{2};
/// Enough for two unreachable backends before one that answers.
inline constexpr int tries_worth_of_connecting = 3;
/// Longest pause of an application within its answer, or before it; nginx's default.
inline constexpr std::chrono::seconds default_transfer_timeout{60};
/// Longest pause of a client, and of a WebSocket, an event stream or a gRPC call.
inline constexpr std::chrono::hours long_pause{1};
/// Time in which a failed request may be retried on other backends. Later retries are not allowed,
/// since the backends would execute a slow request twice.
[[nodiscard]] inline Duration time_for_tries(Duration connect, const service::Options& options) {
    return std::min({connect * tries_worth_of_connecting,
                     options.read_timeout.value_or(default_transfer_timeout),
                     options.send_timeout.value_or(default_transfer_timeout)});
}
/// Methods of the requests that may be repeated after they have reached an application.
inline constexpr std::array<std::string_view, 6> repeatable_methods = {"GET", "HEAD",   "OPTIONS",
                                                                       "PUT", "DELETE", "PROPFIND"};
/// A larger table does without Generator::marks_long_lived, which costs about 10 kB for each route.
inline constexpr std::size_t marked_routes_max = 500;
/// Clients whose rate the proxy remembers for each application. The first ones are forgotten.
inline constexpr std::size_t limited_clients_max = 10'000;
/// Timeouts for the head of a request, and for the pause between two requests on a connection;
/// nginx's defaults.
inline constexpr std::chrono::seconds head_timeout{60};
inline constexpr std::chrono::seconds between_requests{75};
/// Keep-alive time of a connection to a backend. It is below the 2 s of gunicorn and the 5 s of
/// Node.js and Apache, so that the proxy closes the connection first.
inline constexpr std::chrono::seconds backend_idle_timeout{1};
/// Whether TLS handshakes with the application's backends name different domains. A connection or a
/// TLS session for one must not serve another: the certificate was verified for the first only.
/// nginx and Caddy keep connections by address, so they keep none for such an application.
[[nodiscard]] bool has_several_tls_names(const service::Application& application);
[[nodiscard]] bool reuses_connections(const service::Application& application);
/// The name in handshakes with backends; empty: the requested domain.
[[nodiscard]] std::string_view own_tls_name(const service::Options& options);

/// Ciphers of TLS 1.2 in OpenSSL's syntax, from Mozilla's guideline 6.0, "intermediate". TLS 1.3
/// has its own suites.
inline constexpr std::string_view openssl_ciphers =
    "ECDHE-ECDSA-AES128-GCM-SHA256:ECDHE-RSA-AES128-GCM-SHA256:"
    "ECDHE-ECDSA-AES256-GCM-SHA384:ECDHE-RSA-AES256-GCM-SHA384:"
    "ECDHE-ECDSA-CHACHA20-POLY1305:ECDHE-RSA-CHACHA20-POLY1305";
/// Comes before the other groups if the proxy knows it. With the question mark, OpenSSL skips the
/// group if no provider on the machine has it.
inline constexpr std::string_view openssl_hybrid_group = "?X25519MLKEM768:";

// Default headers of answers, and the look-up of a header among an application's own.

/// A header that the proxy adds if the application does not send it.
struct DefaultHeader {
    std::string_view name;
    std::string_view value;
    /// Controlled by the option hsts, and only sent over TLS. The others belong to
    /// security-headers.
    bool hsts;
};
/// X-Frame-Options is missing on purpose: only an application knows which sites may embed it.
inline constexpr std::array<DefaultHeader, 3> default_headers = {{
    // Two years, as Mozilla advises. Subdomains and preload lists are left to the domain's owner.
    {"Strict-Transport-Security", "max-age=63072000", true},
    {"X-Content-Type-Options", "nosniff", false},
    {"Referrer-Policy", "strict-origin-when-cross-origin", false},
}};

/// Whether the application's options leave the header on.
[[nodiscard]] bool asks_for(const service::Options& options, const DefaultHeader& header);

/// The domains that are also announced without TLS, sorted. They get no HSTS, which would keep
/// browsers from that port. `closed`: service::closed_places() of the table.
[[nodiscard]] std::vector<service::Domain> plain_domains(
    const service::RoutingTable& table, const std::vector<service::ClosedPlace>& closed,
    std::uint16_t http_port);

/// Ignores case; null if there is no such header.
[[nodiscard]] const service::Header* find_header(const std::vector<service::Header>& headers,
                                                 std::string_view name);

// Options of TCP and UDP applications, whose bytes the proxy does not interpret.

/// The first option that applies only to HTTP requests; nothing if there is none.
[[nodiscard]] std::optional<std::string_view> option_of_requests(const service::Options& options);

// Request headers in which a proxy tells an application about the client and its request.
// Applications believe them. So the balancer sets some, and removes all others that a client sends.

/// Set by every generator, in its own syntax.
inline constexpr std::array<std::string_view, 6> set_headers = {
    "X-Real-IP",        "X-Forwarded-For",   "X-Forwarded-Host",
    "X-Forwarded-Port", "X-Forwarded-Proto", "X-Request-ID"};

/// Has the name of the link that let the visitor in.
inline constexpr std::string_view link_name_header = "X-Forwarded-Share";

/// Set by the balancer only for an option that asks for one. `Proxy` becomes the variable
/// HTTP_PROXY of CGI programs.
inline constexpr std::array<std::string_view, 24> removed_headers = {"Forwarded",
                                                                     "Proxy",
                                                                     "X-Forwarded",
                                                                     "X-Forwarded-By",
                                                                     "X-Forwarded-Email",
                                                                     "X-Forwarded-Groups",
                                                                     "X-Forwarded-Prefix",
                                                                     "X-Forwarded-Protocol",
                                                                     "X-Forwarded-Scheme",
                                                                     "X-Forwarded-Server",
                                                                     "X-Forwarded-Ssl",
                                                                     "X-Forwarded-Uri",
                                                                     "X-Forwarded-User",
                                                                     "Client-IP",
                                                                     "True-Client-IP",
                                                                     "X-Client-IP",
                                                                     "X-Cluster-Client-IP",
                                                                     "Front-End-Https",
                                                                     "X-Url-Scheme",
                                                                     "X-Original-Host",
                                                                     "X-Original-URL",
                                                                     "X-Rewrite-URL",
                                                                     "X-Forwarded-Client-Subject",
                                                                     link_name_header};

/// For one connection only, so they end at the balancer. Each engine removes others of this kind by
/// itself.
inline constexpr std::array<std::string_view, 3> connection_headers = {
    "HTTP2-Settings", "Keep-Alive", "Proxy-Connection"};

/// All headers that begin so are removed, by proxies that can remove headers by their beginning.
inline constexpr std::string_view removed_beginning = "X-Forwarded";

/// Each hyphen doubles the spellings of a name. A name with more hyphens than this gets only the
/// spelling in which all are replaced.
inline constexpr std::ptrdiff_t mixed_hyphens_max = 6;

/// The name with each `-` kept or replaced by `_`. CGI, WSGI and Rack give programs the same
/// variable for all of these.
[[nodiscard]] std::vector<std::string> spellings_of(std::string_view name);

/// Every proxy's configuration contains this word if RoutingTable::has_closed_guards is set.
inline constexpr std::string_view closed_guards_mark = "scrimp-closed-sites-have-guards";

// The 503 page that an application or the operator wrote.

/// 16 hexadecimal digits for names in a configuration. Only somebody who writes two pages could
/// make their keys collide, and would get one for the other.
[[nodiscard]] std::string error_page_key(std::string_view page);

}  // namespace scrimp::proxy

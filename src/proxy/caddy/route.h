// Caddy's handlers for the requests of one application, in the order of their execution, and the
// options that Caddy does not support.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/endpoint.h"
#include "proxy/generator/folder_rules.h"
#include "proxy/generator/generator.h"
#include "service/table/routing_table.h"
#include "text/json_writer.h"

namespace scrimp::proxy {

/// Longest time that a download or a WebSocket may continue after a new configuration was loaded. A
/// Caddy that is stopped waits as long, if the service manager allows it.
inline constexpr std::string_view caddy_grace_period = "\"1h\"";

/// A handler that answers 503 with the page, as JSON. `page`: an application's or the operator's;
/// empty: ours.
[[nodiscard]] std::string caddy_page(std::string_view page);
/// Handlers that answer a request which no backend has answered: as above, or with 504 if its
/// answer is late.
[[nodiscard]] std::string caddy_failure_page(std::string_view page);
/// A handler that answers 413, as JSON. Without a body, curl 7 reports a broken stream instead.
inline constexpr std::string_view caddy_too_large =
    R"({"handler": "static_response", "status_code": 413, "body": "Content Too Large"})";
/// The variable with the error_page_key() of a request's application, if it has a page.
inline constexpr std::string_view caddy_page_variable = "scrimp_page";

/// A handler that answers 400 to paths with a segment `.` or `..`, also if it is escaped, as JSON.
/// Other requests continue.
[[nodiscard]] std::string caddy_refusal_of_dots();

/// A route that removes upgrades to HTTP/2 from requests, which then continue, as JSON. Requests
/// over an upgraded connection to a backend would bypass all rules.
[[nodiscard]] std::string caddy_refusal_of_http_2();

/// A regular expression that matches only this text.
[[nodiscard]] std::string caddy_pattern(std::string_view text);

/// An application at one of its paths.
struct CaddyPlace {
    const service::Route& route;
    std::string_view path;
    const service::Route* login;  ///< Its login service; null: there is none.
    bool plain;                   ///< The application's port has no TLS.
    bool has_hsts_for_all;
    FolderRules folder{};
    bool shares_limit = false;  ///< Other places count towards its `concurrency-limit`.
};

/// Writes to an open list of handlers.
void write_caddy_handlers(JsonWriter& json, const CaddyPlace& place, const RenderOptions& caddy);

/// A route that marks the requests for plain_domains(), which then continue, as JSON. If there are
/// none, all applications have HSTS for all their domains.
[[nodiscard]] std::string caddy_without_hsts(std::span<const service::Domain> domains);

/// The first option that Caddy does not support, with the reason; nothing if Caddy supports all
/// options.
[[nodiscard]] std::optional<std::string> lacks_caddy(const service::Application& application);
/// Likewise for an option without effect, with which the application is served all the same.
[[nodiscard]] std::optional<std::string> weakens_caddy(const service::Application& application);

// Balancing
//
// Caddy 2.6 has no weights, and its sticky cookie has no attributes.

/// A list in which each upstream appears in proportion to its weight, evenly spread. A share may be
/// off by a twentieth. The list has at most 2,000 entries, unless there are more upstreams.
[[nodiscard]] std::vector<const service::Upstream*> caddy_turns(
    const std::vector<service::Upstream>& all);

/// The policy that selects an upstream, as JSON.
[[nodiscard]] std::string caddy_selection(const service::Options& options);

/// A handler that adds the attributes that Caddy's sticky cookie lacks: HttpOnly, SameSite and, if
/// clients use TLS, Secure.
[[nodiscard]] std::string caddy_cookie_attributes(const service::Options& options, bool plain);

// The beginning of each server's routes in Caddy: the client's address, and the removal of headers
// that only the balancer may set.
//
// Routes of ours find the client behind trusted proxies (proxy/generator/forwarded_for.h). Caddy's
// own search skips entries that it cannot read, and before 2.8 takes the first, which the client
// writes.

/// What backends are told about a request, as placeholders of Caddy.
struct CaddyRequest {
    std::string_view client = "{http.request.remote.host}";
    /// Empty: Caddy's own values, which are those of the request.
    std::string_view scheme;
    std::string_view host;
};
[[nodiscard]] CaddyRequest caddy_request(const RenderOptions& options);

/// Writes to the open list of a server's routes. Requests continue behind them.
void write_caddy_request(JsonWriter& json, const RenderOptions& options);

/// Writes to the open object of a server, so that Caddy's access log names the client.
void write_caddy_trust(JsonWriter& json, const RenderOptions& options);

/// A matcher for clients from these networks, as JSON.
[[nodiscard]] std::string caddy_client_from(const RenderOptions& options,
                                            const std::vector<Network>& networks);

/// A matcher for requests without TLS that no trusted proxy received with TLS, as JSON.
[[nodiscard]] std::string caddy_unsecured(const RenderOptions& options);

}  // namespace scrimp::proxy

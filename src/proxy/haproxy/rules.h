// HAProxy's rules for the requests and answers of one application: access, redirects, headers. Also
// the look-up of a request's backend.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/endpoint.h"
#include "proxy/generator/defaults.h"
#include "proxy/generator/text.h"
#include "proxy/haproxy/backend.h"
#include "service/application/application.h"
#include "service/routing/route_index.h"
#include "service/routing/routing_table.h"

namespace scrimp::proxy {

/// Set by a backend that writes default headers itself. Those of its frontend do not apply then.
inline constexpr std::string_view haproxy_own_headers = "var(txn.scrimp_own_headers)";

/// Writes a line to the open section.
void write_haproxy_rule(Text& text, std::string_view words);

/// Matches the name of a header, also if it is written with other separators.
[[nodiscard]] std::string haproxy_header_pattern(std::string_view name);

/// Puts the text between single quotes, where only a single quote needs an escape.
[[nodiscard]] std::string haproxy_quoted(std::string_view text);

/// The condition for a request without TLS that a trusted proxy received with TLS.
inline constexpr std::string_view haproxy_secured = "{ var(txn.scrimp_secured) -m bool }";

/// Writes rules for a frontend: the client's address, the headers that backends get, and the end of
/// headers that are for one connection only. `trusted`: proxies in front that are believed.
void write_haproxy_request_headers(Text& text, const std::vector<Network>& trusted, bool tls);

/// Writes the headers that an answer gets if the application does not send them. `but_for_own`, for
/// a frontend: skips backends that write their own.
void write_haproxy_default_headers(Text& text, bool tls, bool but_for_own);

/// Writes to a frontend, after write_haproxy_lookup(). `domains`: plain_domains().
void write_haproxy_without_hsts(Text& text, std::span<const service::Domain> domains);

/// Whether the application needs other default headers than its frontend writes.
[[nodiscard]] bool haproxy_has_own_headers(const service::Application& application);

/// Writes the userlist `name`, which the rules below refer to; nothing without basic-auth.
void write_haproxy_users(Text& text, std::string_view name, const service::Options& options);

/// Writes to the backend of an HTTP application.
void write_haproxy_rules(Text& text, const HaproxyBackend& backend);

/// A permanent redirect. `url` may have variables. `condition` is empty or begins with a space.
void write_haproxy_redirect(Text& text, std::string_view url, std::string_view condition);

/// Writes to the backend of a TCP application.
void write_haproxy_stream_rules(Text& text, const service::Options& options);

// Look-up of a request's application
//
// The domain decides and, if applications claim paths of it, the path. The results are in a map. So
// the number of look-ups for a request depends on the different shapes of wildcards and paths on
// its port, not on how many there are.

/// The form of a claimed path: its number of segments, and whether it ends with a slash.
struct PathShape {
    std::size_t names = 0;
    bool slash = false;
    friend auto operator<=>(const PathShape&, const PathShape&) = default;
};

/// The facts about a port's applications that its frontend needs.
struct HaproxyPort {
    /// Numbers of labels after the `*` of wildcards.
    std::set<std::size_t, std::greater<>> depths{};
    /// Shapes of all paths except "/", the longest first.
    std::set<PathShape, std::greater<>> shapes{};
    bool own_headers = false;                       ///< At least one application has them.
    Duration silence_max{};                         ///< The longest read-timeout of an application.
    std::vector<const service::Domain*> domains{};  ///< They point into the table.

    /// The shapes of paths that match without case: those of guarded applications and closed
    /// places. Many applications ignore case, so /Admin would be /admin without its guard.
    std::set<PathShape> any_case{};

    /// Error pages of the closed places on this port, empty for an application without one. They
    /// point into the table.
    std::set<std::string_view> pages_of_closed{};

    bool passes_tls = false;       ///< For at least one application.
    bool has_index_files = false;  ///< True if a matcher also receives the URL of its directory.

    void learn(const service::HostRoutes& host);
    /// Adds what a look-up for both ports needs.
    void add(const HaproxyPort& other);
};

/// Value in the map for a closed place, whose requests get a 503 (service/routing/places.h)
/// with the application's error page. No backend has such a name.
[[nodiscard]] std::string haproxy_closed(std::string_view page);

/// Value in the map for a domain whose TLS is passed on. A request for it has come over a
/// connection to another site.
inline constexpr std::string_view haproxy_passed_on = "passed-on";

/// Writes lines ` #PORT/DOMAIN BACKEND`, which are comments in a configuration.
void write_haproxy_map(Text& text, const service::RoutingTable& table,
                       const service::RouteIndex& index,
                       const std::vector<std::string>& backend_names);

struct HaproxyLookup {
    std::uint16_t port = 0;
    std::uint16_t secured_port = 0;  ///< Has the applications of haproxy_secured requests; 0: none.
    std::string_view map_path;
};

/// Writes the rules that set txn.scrimp_to to the backend of a request, if there is one. An exact
/// domain comes before wildcards, a longer wildcard before a shorter one. If applications claim
/// paths of the domain, the longest path that matches whole segments wins.
void write_haproxy_lookup(Text& text, const HaproxyLookup& lookup, const HaproxyPort& facts);

/// The condition for requests without a backend, after the rules of write_haproxy_lookup().
[[nodiscard]] std::string_view haproxy_unserved(const HaproxyPort& facts);

}  // namespace scrimp::proxy

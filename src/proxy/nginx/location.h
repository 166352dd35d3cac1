// nginx's locations for applications with options (for the others, see plain_sites.h).
//
// An application has one location for each path in each of its servers. A path matches whole
// segments: "/api" matches "/api" and "/api/x", not "/apix".
//
// Each location has others beside it: for requests that may be silent for long (upgrades, and
// event streams, which name that type in `Accept`), for large uploads, which are not saved to the
// disk first, and for retries. Paths of guarded applications match without case, since many
// applications ignore it: /Admin would be /admin without its guard.
//
// Each location or `if` takes about 8 kB of memory, so the places of a server share those named
// locations if their text is equal. What differs in the guards is therefore kept in variables.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "proxy/generator/defaults.h"
#include "proxy/generator/folder_rules.h"
#include "proxy/generator/generator.h"
#include "proxy/nginx/address_lists.h"
#include "proxy/nginx/error_pages.h"
#include "proxy/nginx/links.h"
#include "proxy/nginx/rate_limit.h"
#include "proxy/nginx/site_values.h"
#include "service/application/application.h"

namespace scrimp::proxy {

/// Redirects to TLS. The server block must have this location.
inline constexpr std::string_view to_tls_location = "@scrimp_to_tls";

/// Returns whether the application's locations use nginx's proxy module.
[[nodiscard]] bool forwards_http(const service::Application& application);

/// Returns the request headers of a place that differ from the usual ones. `is_checked` is false
/// for requests that skip `forward-auth`.
[[nodiscard]] std::vector<service::Header> nginx_request_headers(const service::Route& route,
                                                                 std::string_view path,
                                                                 bool is_checked,
                                                                 NginxSiteValues& values);

/// The texts of a server's named locations that forward requests, each with the number of the place
/// that has written it.
using NginxForwardings = std::map<std::string, std::size_t>;

/// An application at one of its paths, or in not_ours_location.
struct NginxPlace {
    const RenderOptions& options;
    const service::Route& route;
    const service::Application& application;  ///< Of the route.
    const service::RouteMatcher& matcher;
    std::string_view path;
    std::string_view location;   ///< `path` again, or not_ours_location.
    std::string_view to;         ///< For example "http://scrimp_web".
    std::string_view retry;      ///< Likewise, after a failure.
    std::string_view site;       ///< The application's upstream in logs, whatever `to` leads to.
    std::string_view counter;    ///< Identifies the application to write_counted_site().
    std::string_view exemption;  ///< See NginxAddressLists::exemption().
    std::string_view login;      ///< The upstream of its login service, if that is served.
    const std::optional<service::LoginTls>& login_tls;
    /// The result of nginx_request_headers() that the server block has written.
    std::span<const service::Header> inherited_headers;
    std::string_view set_cookie;  ///< A variable, or empty.
    std::string_view upstream;    ///< The name of the route's own upstream.
    const FolderRules& folder;
    const NginxAddressLists& address_lists;
    const NginxLinks& links;
    NginxSiteValues& values;
    NginxForwardings* forwardings;  ///< Null if the server has no other place.
    bool plain;                     ///< The server's port has no TLS.
    std::size_t number;             ///< Number of the place in its server.
    bool has_bans = false;
    bool separates_long_lived = false;
    bool inherits_default_headers = false;  ///< The server block adds them to responses.
};

/// The server block must have write_unavailable() too.
void write_place(Text& text, const NginxPlace& place);

/// Writes to the http block what the places with `cors-origins` need.
void write_origin_maps(Text& text, const service::RoutingTable& table);

/// Writes to the http block what the places with `redirects` need.
void write_redirect_map(Text& text, const service::RoutingTable& table);

/// Writes to a location: a permanent redirect.
void write_redirect(Text& text, std::string_view url);

/// Writes a location that redirects to the same URL with TLS at this port of ours.
void write_redirect_to_tls(Text& text, const RenderOptions& options, std::string_view location,
                           std::uint16_t port, bool is_default_server = true);

/// Writes a closed place, which responds only with its application's 503 page. `location` is the
/// matcher's path, or not_ours_location.
void write_closed_place(Text& text, std::string_view location, const service::RouteMatcher& matcher,
                        bool removes_keys);

// The location that answers ACME challenges (docs/tls.md). The proxy asks
// the daemon over its challenge socket. If the daemon does not know the challenge, the request
// continues as if there were no such location. So an application with its own ACME client keeps its
// challenges.

/// Takes the requests that the daemon cannot answer.
inline constexpr std::string_view not_ours_location = "@scrimp_not_ours";

/// The server block must have not_ours_location too. The challenge socket's path may contain
/// letters and /._-+@,=~ only.
void write_challenges(Text& text, const RenderOptions& options);

}  // namespace scrimp::proxy

// nginx's variables, all named scrimp_*, that every rendered text defines.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "proxy/generator/defaults.h"
#include "proxy/generator/generator.h"
#include "service/table/routing_table.h"

namespace scrimp::proxy {

/// Writes to the http block. `without_hsts`: plain_domains().
void write_variables(Text& text, const RenderOptions& options,
                     std::span<const service::Domain> without_hsts);

/// Writes a variable to the http block. Servers may set it to something else. `value` has no quote.
void write_nginx_variable(Text& text, std::string_view name, std::string_view value);

/// Returns the variable for a header, for example "$http_user_agent" for the prefix "http".
[[nodiscard]] std::string header_variable(std::string_view prefix, std::string_view header);

/// Writes an `if` with one directive.
void write_line_if(Text& text, std::string_view condition, std::string_view line);

/// Always empty. Reading it sets what depends on the answer: the values of the default headers,
/// $scrimp_backend, $scrimp_backend_port and, for an error, $scrimp_told.
inline constexpr std::string_view nginx_answer = "$scrimp_defaults";

/// Returns false if the options turn this response header off, or replace it.
[[nodiscard]] bool keeps_default_header(const service::Options& options,
                                        const DefaultHeader& header);

/// Writes to a server or location the default headers that `options` keep. A response gets those
/// that the application does not send itself. A `plain` server has no TLS, and so sends no HSTS.
/// This also marks the ETags of compressed responses.
void write_default_headers(Text& text, bool plain, const service::Options& options = {});

/// Writes to a server if write_variables() received domains without HSTS.
void write_hsts_choice(Text& text);

/// The scheme, host, port and client of a request, as variables. A trusted proxy in front may
/// name others than those of its own request. `plain`: the server has no TLS.
struct NginxRequest {
    std::string_view scheme;
    std::string_view host = "$host$scrimp_port";
    std::string_view port = "$scrimp_port_number";
    std::string_view client = "$remote_addr";
    std::string_view own_host = "$host";  ///< Without a port, and never a trusted proxy's.
};
[[nodiscard]] NginxRequest nginx_request(const RenderOptions& options, bool plain);

/// Writes the headers that backends get. Those in `own` replace the usual ones, and an empty value
/// removes a header. `upgrades`: the connection may be upgraded. `module`: proxy or grpc.
void write_backend_headers(Text& text, const RenderOptions& options, bool plain, bool upgrades,
                           std::string_view module, const std::vector<service::Header>& own);

/// Set if a request without TLS must be redirected, in servers that also listen on http_port for
/// trusted proxies.
inline constexpr std::string_view nginx_unsecured = "$scrimp_unsecured";

// Sticky sessions by a cookie
//
// Only the commercial nginx has sticky upstreams. So each backend of such an application gets an
// upstream in which it comes first, and a map leads from the cookie to that upstream. This holds
// while the backend is in the table. If it does not answer, one of the next two takes the request,
// as many as the time for a request allows. A new cookie is set if another backend answered than
// the one in the client's cookie. A cookie for a backend that is gone or draining is ignored.
//
// The cookie's value is computed from the backend's endpoint. So it is the same on every balancer
// and after restarts. Cost: an upstream of up to three servers and two lines a backend.

/// nginx's names for one application.
struct NginxSticky {
    /// The upstream for clients without a cookie.
    explicit NginxSticky(std::string_view name);
    std::string upstream;
    /// Suffix of the application's variables. It is a fingerprint, since the names of captures may
    /// have 32 characters and those of variables some 45.
    std::string key;
    [[nodiscard]] std::string to() const { return "$scrimp_to_" + key; }
    [[nodiscard]] std::string set() const { return "$scrimp_set_" + key; }
};

/// Writes to the http block. Needed once, before any write_sticky().
void write_sticky_variables(Text& text);

/// Writes to the http block. `tls`: the cookie is sent over TLS only.
void write_sticky(Text& text, const RenderOptions& options, const NginxSticky& names,
                  const service::Route& route, bool tls);

/// The number of servers that write_sticky() writes, for the size of the zone.
[[nodiscard]] std::size_t sticky_servers(std::size_t upstreams);

}  // namespace scrimp::proxy

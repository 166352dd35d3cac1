// The directives that forward a request to an upstream.
//
// A server block has the settings that most of its locations need. A location writes only those
// that differ. They cannot move up to the http block, where the operator's own sites would inherit
// them.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>
#include "proxy/generator/generator.h"
#include "service/application/application.h"

namespace scrimp::proxy {

/// The locations of a place. nginx's timeouts and buffers accept no variables, so requests that
/// need others are passed on in a location of their own.
enum class Traffic : std::uint8_t {
    Usual,
    Pages,      ///< A browser's requests for pages, which never receive an event stream.
    Writes,     ///< Methods such as PUT, which nginx would repeat after status 500.
    Closing,    ///< Usual requests shortly before a reload (proxy/nginx/closing.h).
    Retries,    ///< Usual requests whose first try has failed.
    Streams,    ///< Requests that may get an event stream, which may be silent for long.
    LongLived,  ///< Upgrades and the requests of EventSource, which do not end by themselves.
    Uploads,    ///< Large bodies and those of unknown length, which nginx would save to the disk.
    OtherUploads,  ///< Uploads that get no large buffer (proxy/nginx/uploads.h).
    Preflights,    ///< Requests of CORS that need no password.
    Challenges,    ///< Those of ACME that the daemon does not know.
};

[[nodiscard]] bool may_be_silent(Traffic traffic);

/// Returns the named location for this traffic. For usual requests, it is that of their retries.
[[nodiscard]] std::string_view location_for(Traffic traffic);

/// Writes to a server block how long the head of a request may be.
void write_header_size(Text& text, const RenderOptions& options);

/// Writes to a server block the buffers for responses.
void write_proxy_buffers(Text& text, std::string_view module = "proxy");

/// Writes to a server block the client's address, limits, timeouts, buffers and compression.
void write_server_defaults(Text& text, const RenderOptions& options);

/// Writes to a server block the headers for backends, and the rewriting of their redirects. `plain`
/// means that the server has no TLS. `own` is as in write_backend_headers().
void write_backend_defaults(Text& text, const RenderOptions& options, bool plain,
                            const std::vector<service::Header>& own);

/// Returns what an application may name as its own host in a redirect, although clients cannot
/// reach it: the site with the application's port, or the application's address.
[[nodiscard]] std::vector<std::string> backend_hosts(const RenderOptions& options);

/// Returns the kinds of traffic that need a location beside that with write_sorting().
[[nodiscard]] std::vector<Traffic> sorted_traffic(const RenderOptions& options,
                                                  bool has_large_buffer);

/// Sends requests that are not usual to their locations, whose names end with `suffix`.
void write_sorting(Text& text, const RenderOptions& options, std::string_view suffix);

/// The targets of proxy_pass.
struct PassTargets {
    std::string_view first;
    std::string retry;
    std::string_view uri{};     ///< Follows both targets.
    std::string_view suffix{};  ///< Ends the names of the place's locations.
    bool buffers_uploads = false;
    bool separates_long_lived = false;
    const service::Options& options;
};

/// Writes where requests go, and how they are retried after a failure. It must be the last to write
/// an `if` that does not return, because nginx takes the settings of the last one that holds.
void write_pass(Text& text, Traffic traffic, const PassTargets& targets);

/// Only an upgrade can receive status 101. In another response, the header would offer to upgrade
/// the connection to the backend, and HTTP/2 clients would reject it.
inline constexpr std::string_view nginx_hide_upgrade = "proxy_hide_header Upgrade;";

/// Writes the timeouts for one connection attempt and for all. `module` is proxy or grpc.
void write_connecting(Text& text, std::string_view module, const service::Options& options);

/// Writes the timeouts for reading and sending. nginx has one timeout for the start of a response
/// and for its pauses, and any request but that for a page may receive an event stream.
void write_pauses(Text& text, std::string_view module, const service::Options& options,
                  Traffic traffic);

}  // namespace scrimp::proxy

// Requests and responses of the admin interface as values. The server (runtime/http/server.h) knows
// nothing about their meaning, and the routes know nothing about sockets.
//
// The interface is versioned by its paths, /v1/… A failure is an RFC 9457 problem: an object with
// `type`, `title`, `status`, `reason`, a code for programs, and `detail`, a sentence for the
// operator.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "base/endpoint.h"
#include "base/result.h"

namespace scrimp::admin {

enum class Method : std::uint8_t { Get, Post };

struct Request {
    Method method = Method::Get;
    std::string path{};  ///< "/v1/members": decoded, without the query.
    /// Decoded. If a name occurs twice, the first value counts.
    std::map<std::string, std::string> query{};
    /// By lower-case name. If a name occurs twice, the first value counts.
    std::map<std::string, std::string> headers{};
    std::string body{};
    /// The local user who sent the request, as the kernel reports it; nothing if unknown.
    std::optional<std::uint32_t> user{};
    /// The client's address over TCP; nothing on a Unix socket.
    std::optional<Endpoint> from{};
    /// Whether the client is authorised, by a socket with restricted access or by the token.
    bool trusted = false;
};

struct Response {
    int status = 200;
    std::string content_type = "application/json";
    std::string body{};
    /// The request succeeded, but its result is not well: `scrimplb status` exits with 3.
    bool degraded = false;
    /// In addition to the headers of every response. A page with scripts or styles sets its own
    /// Content-Security-Policy instead of the default one, which allows nothing.
    std::map<std::string, std::string> headers{};
};

inline constexpr std::string_view text_type = "text/plain; charset=utf-8";
inline constexpr std::string_view json_type = "application/json";
inline constexpr std::string_view problem_type = "application/problem+json";
/// One JSON object on each line, sent as soon as it is known.
inline constexpr std::string_view lines_type = "application/x-ndjson";
/// Server-sent events, for a browser's EventSource.
inline constexpr std::string_view event_stream_type = "text/event-stream";

/// "Not Found" for 404; empty for a status that the interface never uses.
[[nodiscard]] std::string_view title_of(int status);

/// `detail`: a sentence, made printable here. `reason`: a code of admin::reason; the default
/// depends on the status.
[[nodiscard]] Response problem(int status, std::string_view detail, std::string_view reason = {});

enum class Format : std::uint8_t { Json, Text };
/// The query parameter `format`, "json" by default. The error names an invalid value.
[[nodiscard]] Result<Format> format_of(const Request& request);

// Entity tags (RFC 9110, 8.8.3). They save a client from downloading an unchanged body again, and
// keep it from changing a resource that has changed since it was read.
//
// The tag is a hash of the body, so it is the same on every node and after a restart, and needs no
// memory. So a body must not change while nothing happens: it contains times, not ages.

/// Includes the quotes.
[[nodiscard]] std::string entity_tag(std::string_view body);

/// Whether If-Match or If-None-Match lists the tag, or is "*", which matches every tag.
[[nodiscard]] bool names_tag(std::string_view field, std::string_view tag);

/// Adds a tag to the response, unless it has one. Returns 304 without a body if `request` shows
/// that the client has this version.
[[nodiscard]] Response tagged(const Request& request, Response page);

}  // namespace scrimp::admin

namespace scrimp::admin::reason {

// Why a request is refused, as codes for programs: the `reason` of a problem.
// The codes are stable; the sentence beside them may change. docs/commands.md explains each code,
// and a test compares the two lists.

inline constexpr std::string_view bad_request = "bad-request";
inline constexpr std::string_view no_token = "no-token";
inline constexpr std::string_view wrong_token = "wrong-token";
inline constexpr std::string_view cross_site = "cross-site";
inline constexpr std::string_view foreign_host = "foreign-host";
inline constexpr std::string_view not_found = "not-found";
inline constexpr std::string_view unknown_page = "unknown-page";
inline constexpr std::string_view wrong_role = "wrong-role";
inline constexpr std::string_view wrong_method = "wrong-method";
inline constexpr std::string_view conflict = "conflict";
inline constexpr std::string_view changed_meanwhile = "changed-meanwhile";
inline constexpr std::string_view body_too_large = "body-too-large";
inline constexpr std::string_view header_too_large = "header-too-large";
inline constexpr std::string_view internal_error = "internal-error";
inline constexpr std::string_view not_implemented = "not-implemented";
inline constexpr std::string_view busy = "busy";
inline constexpr std::string_view too_many_followers = "too-many-followers";

}  // namespace scrimp::admin::reason

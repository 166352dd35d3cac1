// What the operator's http block of nginx sets for all servers.
//
// `scrimplb check-nginx` reads the operator's files, which the generator cannot. If the checked
// text was rendered for other settings, the check says so in a sentence, and the rollout renders
// again. The text has the same sentence as a comment.
#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "proxy/generator/generator.h"

namespace scrimp::proxy {

/// The lifetime of TLS connections where they could otherwise outlive a reload. A busy client
/// repeats its TLS handshake at this interval.
inline constexpr std::chrono::seconds nginx_connection_lifetime{10};

/// The levels at which an error log can have a link. A debug log is left to nginx.
inline constexpr std::array<std::string_view, 7> nginx_error_levels{
    "info", "notice", "warn", "error", "crit", "alert", "emerg"};

struct NginxHttp {
    bool limits_bodies = false;       ///< client_max_body_size.
    bool sizes_buckets = false;       ///< server_names_hash_bucket_size.
    bool sizes_headers = false;       ///< large_client_header_buffers.
    bool sizes_http2_fields = false;  ///< http2_max_field_size.
    bool limits_connections = false;  ///< limit_conn.
    /// nginx reads our file for the main block, and the operator has no stream block.
    bool needs_stream_block = false;
    bool limits_streams = false;   ///< The operator's stream block has a limit_conn.
    bool sizes_variables = false;  ///< variables_hash_max_size.
    /// keepalive_time, if it is shorter than nginx_connection_lifetime.
    std::optional<std::chrono::milliseconds> short_lifetime{};
    bool links_logs = false;  ///< The link for the access log exists (proxy/nginx/logs.h).
    /// The level of the operator's error_log, if the link for that log exists too.
    std::string error_level{};
    std::uint16_t loopback_port = 0;  ///< Replaces the default of proxy/nginx/loopback.h.
    friend bool operator==(const NginxHttp&, const NginxHttp&) = default;
};

/// What `options` have learned.
[[nodiscard]] NginxHttp nginx_http(const RenderOptions& options);

[[nodiscard]] std::string nginx_http_sentence(const NginxHttp& http);

/// Writes the comment, if anything is set.
void write_nginx_http(Text& text, const NginxHttp& http);

/// What a rendered text says; without a comment, nothing is set.
[[nodiscard]] NginxHttp nginx_http_in(std::string_view text);

/// Takes the settings from what a check said. Returns whether `options` changed.
[[nodiscard]] bool learn_nginx_http(std::string_view said, RenderOptions& options);

}  // namespace scrimp::proxy

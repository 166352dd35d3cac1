// HAProxy's rules for the requests and answers of one application: access, redirects, headers.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/endpoint.h"
#include "proxy/generator/defaults.h"
#include "proxy/generator/text.h"
#include "proxy/haproxy/backend.h"
#include "proxy/haproxy/lookup.h"
#include "service/application/application.h"
#include "service/table/places.h"
#include "service/table/routing_table.h"

namespace scrimp::proxy {

/// Set by a backend that writes default headers itself. Those of its frontend do not apply then.
inline constexpr std::string_view haproxy_own_headers = "var(txn.scrimp_own_headers)";

/// Begins lines that an HAProxy without Lua skips. `.endif` ends them.
inline constexpr std::string_view haproxy_if_lua = ".if feature(LUA)";

/// Writes a line to the open section.
void write_haproxy_rule(Text& text, std::string_view words);

/// Writes a rule that sets the variable txn.scrimp_NAME.
void write_haproxy_variable(Text& text, std::string_view name, std::string_view words);

/// Matches the name of a header, also if it is written with other separators.
[[nodiscard]] std::string haproxy_header_pattern(std::string_view name);

/// Puts the text between single quotes, where only a single quote needs an escape.
[[nodiscard]] std::string haproxy_quoted(std::string_view text);

/// The condition for a request without TLS that a trusted proxy received with TLS.
inline constexpr std::string_view haproxy_secured = "{ var(txn.scrimp_secured) -m bool }";

/// Writes rules for a frontend: the client's address, the headers that backends get, and the end of
/// headers that are for one connection only.
void write_haproxy_request_headers(Text& text, const RenderOptions& options, bool tls);

/// Writes the headers that an answer gets if the application does not send them. `but_for_own`, for
/// a frontend: skips backends that write their own.
void write_haproxy_default_headers(Text& text, bool tls, bool but_for_own);

/// Writes to a frontend, after write_haproxy_lookup(). `domains`: plain_domains().
void write_haproxy_without_hsts(Text& text, std::span<const service::Domain> domains);

/// Whether the application needs other default headers than its frontend writes.
[[nodiscard]] bool haproxy_has_own_headers(const service::Application& application);

/// Writes to the backend of an HTTP application.
void write_haproxy_rules(Text& text, const HaproxyBackend& backend);

/// A permanent redirect. `url` may have variables. `condition` is empty or begins with a space.
void write_haproxy_redirect(Text& text, std::string_view url, std::string_view condition);

/// Writes to the backend of a TCP application.
void write_haproxy_stream_rules(Text& text, const service::Options& options);

}  // namespace scrimp::proxy

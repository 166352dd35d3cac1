// What all proxies share for `cors-origins`.
//
// The balancer answers a preflight request with 200, before any guard: browsers send no credentials
// with it, and the application does not see it. Each answer names the request's origin if that is
// listed.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "service/application/options.h"

namespace scrimp::proxy {

inline constexpr std::string_view allowed_origin_header = "Access-Control-Allow-Origin";

/// Whether answers get that header by the request's origin. One in `response-headers` comes first.
[[nodiscard]] bool mirrors_origin(const service::Options& options);

/// Matches the origins that are listed, in PCRE and RE2. None may be `*`.
[[nodiscard]] std::string origins_pattern(const service::Options& options);

/// The header is `*` then, never the origin: that would let any site's scripts use a visitor's
/// cookies.
[[nodiscard]] bool allows_any_origin(const service::Options& options);

/// Whether a preflight request goes to the application without a login. A redirect or a folder
/// has no application that could answer it, and would reveal its target or its files instead.
[[nodiscard]] bool forwards_preflights(const service::Options& options);

/// Those of `response-headers` that a preflight's answer needs.
[[nodiscard]] std::vector<service::Header> preflight_headers(const service::Options& options);

}  // namespace scrimp::proxy

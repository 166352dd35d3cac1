// Keeps the responses of a guarded site out of shared caches. The application does not know of the
// guard, so it may mark a file as `public`. A CDN would then serve that file to strangers.
//
// `Cache-Control` receives the directive `private`. Browsers still follow the other directives.
#pragma once

#include <array>
#include <string_view>
#include <vector>

#include "service/application/options.h"

namespace scrimp::proxy {

/// Shared caches prefer these headers to `Cache-Control`, so they are removed.
inline constexpr std::array<std::string_view, 4> shared_cache_headers = {
    "CDN-Cache-Control", "Cloudflare-CDN-Cache-Control", "Surrogate-Control", "X-Accel-Expires"};

// These patterns match a value of `Cache-Control`, in any case. They work in PCRE and RE2.

/// `private` replaces the text between the two groups.
inline constexpr std::string_view public_pattern = "^(.*[ ,]|)public( *,.*| *)$";
/// The value needs no change, unless it also matches public_pattern. This pattern has no anchor at
/// its start.
inline constexpr std::string_view private_pattern = "(?:no-store|private) *(?:,|$)";

/// Returns the site's `response-headers`, with the changes that a guard requires. `Cache-Control`
/// is only included if the site sets it.
[[nodiscard]] std::vector<service::Header> private_response_headers(
    const service::Options& options);

}  // namespace scrimp::proxy

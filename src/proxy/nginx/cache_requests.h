// Decides which requests are anonymous, and what the application receives of them.
//
// Any unknown header may identify a user, but nginx cannot list a request's headers. A subrequest
// therefore removes the known ones, and a server on the loopback address compares the size of the
// remainder with that of an empty request.
#pragma once

#include <array>
#include <string>
#include <string_view>
#include <vector>

#include "proxy/generator/generator.h"

namespace scrimp::proxy {

/// The application receives these headers, and a copy applies only to equal values if its `Vary`
/// names them. nginx can refer to nine groups of a regular expression.
inline constexpr std::array<std::string_view, 9> varied_headers = {
    "Accept",         "Accept-Language",  "User-Agent",
    "Sec-Fetch-Dest", "Sec-Fetch-Mode",   "Sec-Fetch-Site",
    "Sec-GPC",        "Sec-CH-UA-Mobile", "DNT"};

/// Matches the other request headers that differ between the visitors of one copy. A response is
/// not stored if its `Vary` names one.
inline constexpr std::string_view unshared_header_pattern =
    "referer|purpose|ipcountry|-ip|forwarded-for|request-id";

/// Returns the request headers for the application, besides those that the balancer sets.
[[nodiscard]] std::vector<service::Header> anonymous_headers();
/// Returns the part of a copy's key that describes the request.
[[nodiscard]] std::string anonymous_request_key();

/// Writes to the http block.
void write_anonymity_maps(Text& text);

/// Writes to the location at which a site's requests arrive. Those that are not anonymous continue
/// in the named location `otherwise`.
void write_anonymity_check(Text& text, std::string_view otherwise);

/// Writes the subrequest's location to a server block that has such checks.
void write_anonymity_location(Text& text, const RenderOptions& options);

/// Writes the responses to the subrequest to the loopback address's default server.
void write_anonymity_responses(Text& text);

}  // namespace scrimp::proxy

// Converts a domain, as people type or paste it, to the form that DNS uses.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"

namespace scrimp::service {

/// Converts an internationalized domain to ASCII. The error is a sentence without its subject.
using ToPunycode = std::function<Result<std::string>(const std::string& domain)>;

/// Removes the brackets, quotes or Markdown that a chat, a web page or a Traefik rule puts around
/// an address.
[[nodiscard]] std::string_view unwrapped(std::string_view typed);

/// Accepts capitals, a final dot, an HTTP scheme, and `port` after the domain. The error is a
/// sentence that begins with the typed text.
[[nodiscard]] Result<std::string> parse_domain(std::string_view typed,
                                               const ToPunycode& to_punycode,
                                               std::optional<std::uint16_t> port = std::nullopt);

}  // namespace scrimp::service

// Where an ACME authority asks for the answer to an HTTP-01 challenge (RFC 8555, section 8.3).
#pragma once

#include <string_view>

namespace scrimp {

/// The token follows it.
inline constexpr std::string_view challenge_path = "/.well-known/acme-challenge/";

}  // namespace scrimp

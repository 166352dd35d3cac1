// Reads versions in what a program prints about itself. 3005010 stands for 3.5.10.
#pragma once

#include <cstdint>
#include <string_view>

namespace scrimp::app {

/// 0 if the text does not begin with a version.
[[nodiscard]] std::uint32_t version_at(std::string_view text);

/// The last version that follows `words`; 0 if there is none.
[[nodiscard]] std::uint32_t version_behind(std::string_view words, std::string_view text);

/// Whether the program runs with an OpenSSL that supports the key exchange X25519MLKEM768.
[[nodiscard]] bool has_openssl_with_hybrid_keys(std::string_view text);

}  // namespace scrimp::app

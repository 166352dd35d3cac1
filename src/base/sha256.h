// SHA-256, by nettle.
#pragma once

#include <string>
#include <string_view>

namespace scrimp {

/// The 32 bytes of the digest. No copy of the input stays in memory, so it may be a key.
[[nodiscard]] std::string sha256(std::string_view bytes);
[[nodiscard]] std::string hmac_sha256(std::string_view key, std::string_view text);

}  // namespace scrimp

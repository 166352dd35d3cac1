// MD5, by nettle. Use it only where another program requires this hash.
#pragma once

#include <string>
#include <string_view>

namespace scrimp {

/// Returns the 16 bytes of the digest.
[[nodiscard]] std::string md5(std::string_view bytes);

}  // namespace scrimp

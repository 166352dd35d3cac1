#include "base/sha256.h"

#include <cstdint>
#include <cstring>

#include <nettle/sha2.h>

namespace scrimp {

std::string sha256(std::string_view bytes) {
    sha256_ctx state{};
    sha256_init(&state);
    sha256_update(&state, bytes.size(), reinterpret_cast<const std::uint8_t*>(bytes.data()));
    std::string digest(SHA256_DIGEST_SIZE, '\0');
    sha256_digest(&state, digest.size(), reinterpret_cast<std::uint8_t*>(digest.data()));
    explicit_bzero(&state, sizeof state);
    return digest;
}

}  // namespace scrimp

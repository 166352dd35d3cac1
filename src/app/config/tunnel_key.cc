#include "app/config/tunnel_key.h"

#include "runtime/host/files.h"
#include "service/tunnel/addresses.h"

namespace scrimp::app {

Result<std::string> read_tunnel_public_key(const std::string& path) {
    constexpr std::size_t key_chars = 44;
    const auto key = runtime::read_edited_secret(path, key_chars);
    if (!key) return tl::unexpected(key.error());
    if (*key && service::is_tunnel_key((*key)->text()))
        return service::public_key_of((*key)->text());
    return fail("there is no valid WireGuard key in " + path +
                ": restore the file, or remove it and run `scrimplb setup` again");
}

}  // namespace scrimp::app

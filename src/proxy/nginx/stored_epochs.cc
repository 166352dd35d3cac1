#include "proxy/nginx/stored_epochs.h"

#include <cstddef>

#include "base/ascii.h"
#include "base/lines.h"

namespace scrimp::proxy {

std::set<std::uint64_t> nginx_cache_epochs(std::string_view text) {
    constexpr std::size_t digits = 16;
    std::set<std::uint64_t> epochs;
    while (!text.empty()) {
        // Each epoch has an origin, whose name begins with it (nginx_origin_name()).
        std::string_view line = unindented(take_line(text));
        if (!skip(line, "server_name _") || !line.ends_with(".*;")) continue;
        if (const auto epoch = ascii::parse_integer<std::uint64_t>(line.substr(0, digits)))
            epochs.insert(*epoch);
    }
    return epochs;
}

}  // namespace scrimp::proxy

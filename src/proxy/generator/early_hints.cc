#include "proxy/generator/early_hints.h"

#include <algorithm>

namespace scrimp::proxy {

std::optional<std::string> without_interim_responses(std::string_view received) {
    constexpr auto missing = std::string_view::npos;
    for (std::size_t line_end = 0; (line_end = received.find('\n')) != missing;) {
        const std::string_view status = received.substr(std::min(received.find(' '), line_end));
        if (status.starts_with(" 101")) return std::string(received);
        if (!status.starts_with(" 1"))
            return std::string(received).insert(line_end + 1, "Connection: close\r\n");
        const std::size_t last_line = std::min(received.find("\n\r\n"), received.find("\n\n"));
        if (last_line == missing) break;
        received.remove_prefix(received.find('\n', last_line + 1) + 1);
    }
    return std::nullopt;
}

}  // namespace scrimp::proxy

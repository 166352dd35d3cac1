#include "text/shell.h"

#include <algorithm>

#include <fmt/format.h>

#include "base/ascii.h"
#include "base/unescape.h"

namespace scrimp {

std::string shell_quoted(std::string_view word) {
    if (!word.empty() && ascii::is_alphanumeric_or("_-.,:/@%+=", word)) return std::string(word);
    std::string quoted = "'";
    while (!word.empty()) {
        const std::size_t visible = visible_character_bytes(word);
        const auto byte = static_cast<unsigned char>(word.front());
        if (byte == '\'') {
            quoted += R"('\'')";
        } else if (visible == 0 && (byte < ' ' || byte > '~')) {
            quoted += fmt::format(R"('$'\x{:02x}'')", byte);
        } else {
            quoted += word.substr(0, std::max<std::size_t>(visible, 1));
        }
        word.remove_prefix(std::max<std::size_t>(visible, 1));
    }
    return quoted + "'";
}

}  // namespace scrimp

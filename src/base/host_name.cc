#include "base/host_name.h"

namespace scrimp {

bool is_host_name(std::string_view text) {
    constexpr std::string_view digits = "0123456789";
    constexpr std::string_view allowed =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.";
    if (text.ends_with('.')) text.remove_suffix(1);
    const std::string_view last_label = text.substr(text.rfind('.') + 1);  // npos + 1 is 0.
    return text.size() <= host_name_chars_max &&
           text.find_first_not_of(allowed) == std::string_view::npos &&
           last_label.find_first_not_of(digits) != std::string_view::npos;
}

}  // namespace scrimp

#include "base/host_name.h"

namespace scrimp {
namespace {

/// Whether each label has 1 to 63 characters, as a DNS message requires.
bool has_valid_labels(std::string_view name) {
    std::size_t length = 0;
    for (const char c : name) {
        if (c == '.' && length == 0) return false;
        length = c == '.' ? 0 : length + 1;
        if (length > host_label_chars_max) return false;
    }
    return length > 0;
}

}  // namespace

bool is_host_name(std::string_view text) {
    constexpr std::string_view digits = "0123456789";
    constexpr std::string_view allowed =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.";
    if (text.ends_with('.')) text.remove_suffix(1);
    const std::string_view last_label = text.substr(text.rfind('.') + 1);  // npos + 1 is 0.
    return text.size() <= host_name_chars_max && has_valid_labels(text) &&
           text.find_first_not_of(allowed) == std::string_view::npos &&
           last_label.find_first_not_of(digits) != std::string_view::npos;
}

}  // namespace scrimp

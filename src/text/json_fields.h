// Lenient readers for JSON whose form is not ours to define, such as the answers of other programs
// and the files that operators edit. A value that is missing or of another type, also in what is no
// object, counts as empty. Our own calls and stored files use struct_fields.h.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/ascii.h"
#include "text/json.h"

namespace scrimp {

[[nodiscard]] inline const Json& value_at(const Json& object, std::string_view key) {
    static const Json nothing;
    const Json* const value = object.is_object() ? find_member(object, key) : nullptr;
    return value == nullptr ? nothing : *value;
}

[[nodiscard]] inline std::span<const Json> list_at(const Json& object, std::string_view key) {
    const Json& value = value_at(object, key);
    if (!value.is_array()) return {};
    return value.get_ref<const Json::array_t&>();
}

[[nodiscard]] inline bool flag_at(const Json& object, std::string_view key) {
    return value_at(object, key) == true;
}

/// From 0 to the largest integer that every JSON reader represents exactly.
[[nodiscard]] inline std::int64_t count_at(const Json& object, std::string_view key) {
    const Json& value = value_at(object, key);
    const auto count = value.is_number_integer() ? value.get<std::int64_t>() : 0;
    return count > 0 && count < (std::int64_t{1} << 53) ? count : 0;
}

/// Any characters.
[[nodiscard]] inline std::string string_at(const Json& object, std::string_view key) {
    return read_text(value_at(object, key)).value_or("");
}

/// Printable ASCII only.
[[nodiscard]] inline std::string plain_text_of(const Json& value) {
    if (!value.is_string()) return {};
    const auto& text = value.get_ref<const std::string&>();
    return ascii::is_printable(text) ? text : "";
}

[[nodiscard]] inline std::string plain_text_at(const Json& object, std::string_view key) {
    return plain_text_of(value_at(object, key));
}

/// The first `most` texts of a list that are printable ASCII and not empty.
[[nodiscard]] inline std::vector<std::string> texts_at(const Json& object, std::string_view key,
                                                       std::size_t most) {
    std::vector<std::string> texts;
    for (const Json& each : list_at(object, key)) {
        if (texts.size() == most) break;
        if (std::string text = plain_text_of(each); !text.empty()) texts.push_back(std::move(text));
    }
    return texts;
}

}  // namespace scrimp

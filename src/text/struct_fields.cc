#include "text/struct_fields.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/strings.h"

namespace scrimp {

bool StructFields::put(const char* key, Json value) {
    (*out_)[key] = std::move(value);
    return true;
}

bool StructFields::has_word(const char* key, std::string_view word) const {
    const Json* const value = find_member(*in_, key);
    return value != nullptr && value->is_string() && value->get_ref<const std::string&>() == word;
}

StructFields::Found StructFields::take(const Json& value, bool& field, const FieldLimits&) {
    if (!value.is_boolean()) return Found::OtherType;
    field = value.get<bool>();
    return Found::Value;
}

StructFields::Found StructFields::take(const Json& value, std::string& field,
                                       const FieldLimits& limits) {
    if (!value.is_string()) return Found::OtherType;
    const auto& text = value.get_ref<const std::string&>();
    if (limits.text == FieldLimits::Text::Plain && !ascii::is_printable(text))
        return Found::Nothing;
    field = limits.text == FieldLimits::Text::Escaped ? printable_message(text, limits.chars)
                                                      : text.substr(0, limits.chars);
    return Found::Value;
}

StructFields::Found StructFields::take(const Json& value, Json& field, const FieldLimits&) {
    field = value;
    return Found::Value;
}

StructFields::Found StructFields::take_count(const Json& value, std::uint64_t& count,
                                             std::uint64_t most) {
    constexpr std::uint64_t exact_max = (std::uint64_t{1} << 53) - 1;
    if (!value.is_number_integer()) return Found::OtherType;
    count = value.get<std::uint64_t>();  // A negative number becomes one above exact_max.
    return count <= std::min(most, exact_max) ? Found::Value : Found::Nothing;
}

}  // namespace scrimp

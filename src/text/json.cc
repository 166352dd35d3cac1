#include "text/json.h"

#include <algorithm>

#include "base/endpoint.h"
#include "base/strings.h"
#include "text/json_builder.h"
#include "text/json_writer.h"

namespace scrimp {
namespace {

/// nlohmann's message without the names of its exception and its own position:
/// "[json.exception.parse_error.101] parse error at line 1, column 2: syntax error while …".
std::string reason_of(const std::exception& error) {
    std::string_view what = error.what();
    const std::size_t place = what.find("column ");
    const std::size_t reason = place == std::string_view::npos ? place : what.find(": ", place);
    if (reason != std::string_view::npos) {
        what = what.substr(reason + 2);
    } else if (const std::size_t prefix = what.find("] "); prefix != std::string_view::npos) {
        what = what.substr(prefix + 2);
    }
    constexpr std::size_t reason_chars_max = 200;
    return printable(what, reason_chars_max);
}

/// Passes nlohmann's events to the builder.
struct StrictJsonEvents {
    bool null() { return builder.value(nullptr); }
    bool boolean(bool value) { return builder.value(value); }
    bool number_integer(std::int64_t value) { return builder.value(value); }
    bool number_unsigned(std::uint64_t value) { return builder.value(value); }
    bool number_float(double value, const std::string&) { return builder.value(value); }
    bool string(std::string& value) { return builder.value(std::move(value)); }
    static bool binary(Json::binary_t&) { return false; }  // Text contains no binary values.
    bool start_object(std::size_t) { return builder.open(Json::object()); }
    bool start_array(std::size_t) { return builder.open(Json::array()); }
    bool end_object() { return builder.close(); }
    bool end_array() { return builder.close(); }
    bool key(std::string& name) { return builder.key(name); }
    /// The last of the `read` bytes has caused the error.
    bool parse_error(std::size_t read, const std::string&, const std::exception& error) {
        return builder.stop(text_position(text, read == 0 ? 0 : read - 1) + ": " +
                            reason_of(error));
    }

    std::string_view text;
    JsonBuilder builder;
};

}  // namespace

std::string text_position(std::string_view text, std::size_t offset) {
    const std::string_view before = text.substr(0, offset);
    // If there is no newline, npos + 1 is 0.
    const std::size_t line_start = before.rfind('\n') + 1;
    return "line " + std::to_string(1 + std::ranges::count(before, '\n')) + ", column " +
           std::to_string(before.size() - line_start + 1);
}

Result<Json> parse_json(std::string_view text, const JsonLimits& limits) {
    if (text.size() > limits.bytes_max) {
        return fail("larger than " + std::to_string(limits.bytes_max) + " bytes");
    }
    StrictJsonEvents events{text, JsonBuilder(limits)};
    if (!Json::sax_parse(text, &events)) return fail(events.builder.error());
    return events.builder.take_root();
}

const Json* find_member(const Json& object, std::string_view key) {
    const auto member = object.find(key);
    return member == object.end() || member->is_null() ? nullptr : &*member;
}

Result<std::string> read_text(const Json& value) {
    if (!value.is_string()) return fail("must be a string, not " + std::string(kind_of(value)));
    return value.get_ref<const std::string&>();
}

Result<bool> read_bool(const Json& value) {
    if (!value.is_boolean()) {
        return fail("must be true or false, not " + std::string(kind_of(value)));
    }
    return value.get<bool>();
}

Result<std::uint16_t> read_port(const Json& value) {
    if (value.is_string()) return parse_port(value.get_ref<const std::string&>());
    if (!value.is_number()) {
        return fail("must be a port, not " + std::string(kind_of(value)));
    }
    // A port must be written in digits only, without fraction or exponent.
    if (value.is_number_unsigned()) {
        const auto number = value.get<std::uint64_t>();
        if (number >= 1 && number <= 65'535) return static_cast<std::uint16_t>(number);
    }
    return fail("'" + json_text(value) + "' is not a port from 1 to 65535");
}

std::string_view kind_of(const Json& value) {
    if (value.is_string()) return "a string";
    if (value.is_number()) return "a number";
    if (value.is_boolean()) return "true or false";
    if (value.is_array()) return "a list";
    if (value.is_object()) return "an object";
    return "null";
}

}  // namespace scrimp

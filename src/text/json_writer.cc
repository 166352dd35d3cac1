#include "text/json_writer.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdio>

#include "base/unescape.h"

namespace scrimp {
namespace {

/// Adds quotes. `only_visible`: bytes that are not part of a visible character become \u00XX.
void append_escaped(std::string& out, std::string_view text, bool only_visible) {
    constexpr std::string_view digits = "0123456789abcdef";
    out += '"';
    for (std::size_t i = 0; i < text.size(); ++i) {
        const char letter = text[i];
        const auto byte = static_cast<unsigned char>(letter);
        if (letter == '"' || letter == '\\') {
            out += '\\';
            out += letter;
        } else if (letter == '\n') {
            out += "\\n";
        } else if (const std::size_t length =
                       byte < 0x80 ? 0 : visible_character_bytes(text.substr(i))) {
            out += text.substr(i, length);
            i += length - 1;
        } else if (byte < 0x20 || (only_visible && byte >= 0x7f)) {
            out += "\\u00";
            out += digits[byte >> 4];
            out += digits[byte & 0x0f];
        } else {
            out += letter;
        }
    }
    out += '"';
}

}  // namespace
void JsonWriter::begin_value() {
    if (!first_) text_ += ',';
    first_ = false;
}

void JsonWriter::begin_object() {
    begin_value();
    text_ += '{';
    first_ = true;
}

void JsonWriter::end_object() {
    text_ += '}';
    first_ = false;
}

void JsonWriter::begin_list() {
    begin_value();
    text_ += '[';
    first_ = true;
}

void JsonWriter::end_list() {
    text_ += ']';
    first_ = false;
}

void JsonWriter::key(std::string_view name) {
    begin_value();
    append_string(name);
    text_ += ':';
    first_ = true;
}

void JsonWriter::value(std::string_view text) {
    begin_value();
    append_string(text);
}

void JsonWriter::raw(std::string_view json) {
    begin_value();
    text_ += json;
}

void JsonWriter::value(bool flag) {
    begin_value();
    text_ += flag ? "true" : "false";
}

void JsonWriter::append_string(std::string_view text) {
    if (text.find('\\') == std::string_view::npos) return append_escaped(text_, text, true);
    append_escaped(text_, unescaped(text), true);
}

std::string JsonWriter::take() && {
    text_ += '\n';
    return std::move(text_);
}

namespace {

std::chrono::sys_seconds moment_of(std::int64_t unix_seconds) {
    constexpr std::int64_t last = 253402300799;  // The last second of the year 9999.
    return std::chrono::sys_seconds{
        std::chrono::seconds{std::clamp(unix_seconds, std::int64_t{0}, last)}};
}

}  // namespace

std::string rfc3339(std::int64_t unix_seconds) {
    using namespace std::chrono;
    const sys_seconds moment = moment_of(unix_seconds);
    const sys_days day = floor<days>(moment);
    const year_month_day date{day};
    const hh_mm_ss clock{moment - day};
    // "2026-11-23T18:12:31Z". The buffer is larger, since the compiler assumes any value of each
    // number.
    std::array<char, 80> text{};
    const int length = std::snprintf(
        text.data(), text.size(), "%04d-%02u-%02uT%02d:%02d:%02dZ", int{date.year()},
        unsigned{date.month()}, unsigned{date.day()}, static_cast<int>(clock.hours().count()),
        static_cast<int>(clock.minutes().count()), static_cast<int>(clock.seconds().count()));
    return {text.data(), static_cast<std::size_t>(length)};
}

std::string http_date(std::int64_t unix_seconds) {
    using namespace std::chrono;
    constexpr std::string_view weekdays = "SunMonTueWedThuFriSat";
    constexpr std::string_view months = "JanFebMarAprMayJunJulAugSepOctNovDec";
    const sys_days day = floor<days>(moment_of(unix_seconds));
    const year_month_day date{day};
    const std::string text = rfc3339(unix_seconds);  // "2026-11-23T18:12:31Z"
    return std::string(weekdays.substr(3 * weekday{day}.c_encoding(), 3)) + ", " +
           text.substr(8, 2) + " " +
           std::string(months.substr(3 * (unsigned{date.month()} - 1), 3)) + " " +
           text.substr(0, 4) + " " + text.substr(11, 8) + " GMT";
}

std::string json_string(std::string_view text) {
    std::string quoted;
    append_escaped(quoted, text, false);
    return quoted;
}

std::string json_strings(const std::vector<std::string>& texts) {
    std::string list;
    for (const auto& text : texts) list += (list.empty() ? "" : ", ") + json_string(text);
    return "[" + list + "]";
}

}  // namespace scrimp

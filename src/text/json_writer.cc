#include "text/json_writer.h"

#include <utility>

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

void JsonWriter::break_line() {
    if (style_ == JsonStyle::Indented) text_.append("\n").append(depth_ * 2, ' ');
}

void JsonWriter::begin_value() {
    if (std::exchange(has_key_, false)) return;
    if (!std::exchange(is_first_, false)) text_ += ',';
    if (depth_ > 0) break_line();
}

void JsonWriter::open(std::string_view name, char bracket) {
    if (!name.empty()) key(name);
    begin_value();
    text_ += bracket;
    is_first_ = true;
    ++depth_;
}

void JsonWriter::close(char bracket) {
    --depth_;
    if (!std::exchange(is_first_, false)) break_line();
    text_ += bracket;
}

void JsonWriter::key(std::string_view name) {
    value(name);
    text_ += style_ == JsonStyle::Indented ? ": " : ":";
    has_key_ = true;
}

void JsonWriter::value(std::string_view text) {
    begin_value();
    const bool is_readable = style_ == JsonStyle::Readable;
    if (is_readable && text.find('\\') != std::string_view::npos) {
        append_escaped(text_, unescaped(text), true);
    } else {
        append_escaped(text_, text, is_readable);
    }
}

void JsonWriter::raw(std::string_view json) {
    begin_value();
    text_ += json;
}

void JsonWriter::raw_field(std::string_view name, std::string_view json) {
    key(name);
    raw(json);
}

std::string JsonWriter::take() && {
    text_ += '\n';
    return std::move(text_);
}

std::string JsonWriter::take_without_newline() && {
    return std::move(text_);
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

std::string json_text(const Json& tree) {
    return tree.dump(-1, ' ', false, Json::error_handler_t::replace);
}

std::string ascii_json_text(const Json& tree) {
    return tree.dump(-1, ' ', true, Json::error_handler_t::replace);
}

std::string indented_json_text(const Json& tree) {
    return tree.dump(2, ' ', false, Json::error_handler_t::replace) + "\n";
}

}  // namespace scrimp

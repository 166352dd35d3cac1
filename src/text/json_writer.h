// Writes all JSON. JsonWriter appends to one text, with keys in the order of the calls: a view of
// fifty thousand upstreams needs no tree of values, which would take ten times the memory. A value
// that is a tree already goes through json_text(), with sorted keys. Nothing throws.
#pragma once

#include <concepts>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "text/json.h"

namespace scrimp {

enum class JsonStyle : std::uint8_t {
    /// One line, for operators. Visible characters are written as UTF-8, also if a string has them
    /// escaped (base/unescape.h). Other bytes beyond ASCII become \u00XX each.
    Readable,
    /// One line, for programs. Strings keep their bytes, and must be UTF-8.
    Compact,
    /// Like Compact, with a line for each value, for texts that are compared line by line.
    Indented,
};

class JsonWriter {
  public:
    JsonWriter() = default;
    explicit JsonWriter(JsonStyle style) : style_(style) {}

    /// With a name, the object or list is the value of that key.
    void begin_object(std::string_view name = {}) { open(name, '{'); }
    void begin_list(std::string_view name = {}) { open(name, '['); }
    void end_object() { close('}'); }
    void end_list() { close(']'); }
    /// The key of the next value.
    void key(std::string_view name);

    void value(std::string_view text);
    void value(const char* text) { value(std::string_view(text)); }
    void value(bool flag) { raw(flag ? "true" : "false"); }
    template <std::integral Number>
        requires(!std::same_as<Number, bool>)
    void value(Number number) {
        raw(std::to_string(number));
    }
    /// Adds a value that is JSON already.
    void raw(std::string_view json);

    template <class Value>
    void field(std::string_view name, const Value& what) {
        key(name);
        value(what);
    }
    void raw_field(std::string_view name, std::string_view json);
    template <class Values>
    void list_field(std::string_view name, const Values& values) {
        begin_list(name);
        for (const auto& each : values) value(each);
        end_list();
    }

    /// The bytes written so far.
    [[nodiscard]] std::size_t size() const { return text_.size(); }
    void reserve(std::size_t bytes) { text_.reserve(bytes); }
    /// Returns the document with a final newline. All objects and lists must be closed.
    [[nodiscard]] std::string take() &&;
    [[nodiscard]] std::string take_without_newline() &&;

  private:
    void open(std::string_view name, char bracket);
    void close(char bracket);
    void begin_value();
    void break_line();

    std::string text_;
    JsonStyle style_ = JsonStyle::Readable;
    std::size_t depth_ = 0;
    bool is_first_ = true;  ///< The innermost object or list is still empty.
    bool has_key_ = false;  ///< The last call was key().
};

/// The escaped text in quotes, for a value of raw(). Bytes beyond ASCII stay unchanged.
[[nodiscard]] std::string json_string(std::string_view text);
/// A list of strings on one line: ["a", "b"].
[[nodiscard]] std::string json_strings(const std::vector<std::string>& texts);

/// The tree on one line, without a newline. Invalid UTF-8 becomes U+FFFD.
[[nodiscard]] std::string json_text(const Json& tree);
/// Likewise, with \uXXXX for each character beyond ASCII.
[[nodiscard]] std::string ascii_json_text(const Json& tree);
/// With a line for each value, and a final newline.
[[nodiscard]] std::string indented_json_text(const Json& tree);

}  // namespace scrimp

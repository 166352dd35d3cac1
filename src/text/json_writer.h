// Writes JSON directly into one text. A view of fifty thousand upstreams needs no tree of values,
// which would take ten times the memory of the text.
//
// Keys appear in the order of the calls, so equal views give equal bytes. There are no line breaks.
// Visible characters are written as UTF-8, also if the text has them escaped (base/unescape.h).
// Other bytes beyond ASCII become \u00XX each, so the result is always valid JSON.
#pragma once

#include <concepts>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace scrimp {

class JsonWriter {
  public:
    void begin_object();
    void end_object();
    void begin_list();
    void end_list();
    /// The key of the next value.
    void key(std::string_view name);

    void value(std::string_view text);
    void value(const char* text) { value(std::string_view(text)); }
    void value(bool flag);
    /// Adds a value that is JSON already.
    void raw(std::string_view json);
    template <std::integral Number>
        requires(!std::same_as<Number, bool>)
    void value(Number number) {
        begin_value();
        text_ += std::to_string(number);
    }

    template <class Value>
    void field(std::string_view name, const Value& what) {
        key(name);
        value(what);
    }

    /// Returns the document with a final newline. All objects and lists must be closed.
    [[nodiscard]] std::string take() &&;

  private:
    void begin_value();
    void append_string(std::string_view text);

    std::string text_;
    bool first_ = true;  ///< The next value or key is the first one and needs no comma.
};

/// Seconds since 1970 as "2026-11-23T18:12:31Z" (RFC 3339), for the years 1970 to 9999.
[[nodiscard]] std::string rfc3339(std::int64_t unix_seconds);

/// "Mon, 23 Nov 2026 18:12:31 GMT": for the Date header (RFC 9110, 5.6.7).
[[nodiscard]] std::string http_date(std::int64_t unix_seconds);

// Writes indented JSON, for texts that are compared line by line: objects and lists are broken into
// lines, and each value takes one line.

/// The escaped text in quotes. Bytes beyond ASCII stay unchanged.
[[nodiscard]] std::string json_string(std::string_view text);
/// A list of strings on one line: ["a", "b"].
[[nodiscard]] std::string json_strings(const std::vector<std::string>& texts);

/// Keys are escaped here; within a list the key is empty. Values must be JSON already.
class JsonText {
  public:
    JsonText() { begin('{'); }

    void object(std::string_view key = {}) {
        lead(key);
        begin('{');
    }
    void list(std::string_view key = {}) {
        lead(key);
        begin('[');
    }
    void value(std::string_view key, std::string_view json) {
        lead(key);
        out_.append(json);
    }
    void item(std::string_view json) { value({}, json); }
    /// Closes the innermost object or list.
    void end() {
        const auto [closing, empty] = open_.back();
        open_.pop_back();
        if (!empty) new_line();
        out_ += closing;
    }
    [[nodiscard]] std::size_t size() const { return out_.size(); }
    void reserve(std::size_t bytes) { out_.reserve(bytes); }
    /// Closes everything that is open and returns the text.
    [[nodiscard]] std::string take() {
        while (!open_.empty()) end();
        return std::exchange(out_, {}) + "\n";
    }

  private:
    struct Open {
        char closing;
        bool empty;
    };

    void begin(char bracket) {
        out_ += bracket;
        open_.push_back({.closing = bracket == '{' ? '}' : ']', .empty = true});
    }
    void new_line() { out_.append("\n").append(open_.size() * 2, ' '); }
    void lead(std::string_view key) {
        if (!std::exchange(open_.back().empty, false)) out_ += ',';
        new_line();
        if (!key.empty()) out_.append(json_string(key)).append(": ");
    }

    std::string out_;
    std::vector<Open> open_;
};

}  // namespace scrimp

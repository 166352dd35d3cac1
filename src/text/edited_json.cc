#include "text/json.h"

#include <algorithm>
#include <array>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/ascii.h"
#include "base/bytes.h"
#include "base/strings.h"
#include "text/edited_text.h"

namespace scrimp {
namespace {

// Splits JSON that people wrote into its tokens. Mistakes become tokens too, so that a message can
// name them.

enum class JsonTokenKind : std::uint8_t {
    End,
    Mark,             ///< One of {}[]:,
    String,           ///< With its quotes.
    UnclosedString,   ///< Up to the end of its line.
    UnclosedComment,  ///< Up to the end of the text.
    OtherQuotes,      ///< 'text' or “text”.
    Word,             ///< A number, true, false, null, or a text without quotes.
};

struct JsonToken {
    JsonTokenKind kind = JsonTokenKind::End;
    std::size_t begin = 0;
    std::size_t end = 0;
};

using namespace std::string_view_literals;

constexpr std::string_view marks = "{}[]:,";

/// ‘ ’ ‚ ‛ “ ” „ ‟ ′ ″ « » ‹ › ＂ ＇ and their bytes in the code pages of Windows.
constexpr std::array other_quotes{
    "'"sv,
    "`"sv,
    "\xe2\x80\x98"sv,
    "\xe2\x80\x99"sv,
    "\xe2\x80\x9a"sv,
    "\xe2\x80\x9b"sv,
    "\xe2\x80\x9c"sv,
    "\xe2\x80\x9d"sv,
    "\xe2\x80\x9e"sv,
    "\xe2\x80\x9f"sv,
    "\xe2\x80\xb2"sv,
    "\xe2\x80\xb3"sv,
    "\xe2\x80\xb9"sv,
    "\xe2\x80\xba"sv,
    "\xc2\xab"sv,
    "\xc2\xbb"sv,
    "\xef\xbc\x82"sv,
    "\xef\xbc\x87"sv,
    "\x84"sv,
    "\x91"sv,
    "\x92"sv,
    "\x93"sv,
    "\x94"sv,
};

std::size_t line_end(std::string_view text, std::size_t from) {
    for (std::size_t i = from; i < text.size(); ++i) {
        if (text[i] == '\n' || line_separator_size(text.substr(i, 3)) > 0) return i;
    }
    return text.size();
}

/// The size of the quotation mark, other than ", that `text` begins with; 0 if there is none.
std::size_t other_quote_size(std::string_view text) {
    for (const std::string_view each : other_quotes) {
        if (text.starts_with(each)) return each.size();
    }
    return 0;
}

/// The end of the comment at `from`; `from` if there is none, npos if it is not closed.
std::size_t comment_end(std::string_view text, std::size_t from) {
    const std::string_view rest = text.substr(from);
    if (rest.starts_with("/*")) {
        const std::size_t end = rest.find("*/", 2);
        return end == std::string_view::npos ? end : from + end + 2;
    }
    const bool is_comment =
        rest.starts_with("//") || rest.starts_with('#') || rest.starts_with("```");
    return is_comment ? line_end(text, from) : from;
}

/// The closing quotation mark of a string, or the end of its line.
std::size_t string_end(std::string_view text, std::size_t from) {
    for (std::size_t i = from + 1; i < text.size(); ++i) {
        if (text[i] == '"' || text[i] == '\n') return i;
        if (text[i] == '\\' && i + 1 < text.size() && text[i + 1] != '\n') ++i;
    }
    return text.size();
}

/// The end of a text in other quotation marks: behind the next of any kind in its line, else where
/// a value would end.
std::size_t quoted_end(std::string_view text, std::size_t from) {
    std::size_t value_end = std::string_view::npos;
    std::size_t i = from;
    for (; i < text.size() && text[i] != '\n'; ++i) {
        if (text[i] == '"') return i + 1;
        const bool begins_character = static_cast<unsigned char>(text[i - 1]) < 0x80 ||
                                      static_cast<unsigned char>(text[i]) >= 0xc0;
        const std::size_t size = begins_character ? other_quote_size(text.substr(i, 3)) : 0;
        if (size > 0) return i + size;
        if (value_end == std::string_view::npos && marks.find(text[i]) != std::string_view::npos) {
            value_end = i;
        }
    }
    return std::min(i, value_end);
}

std::size_t word_end(std::string_view text, std::size_t from) {
    std::size_t i = from + 1;
    while (i < text.size() && text[i] != '"' && marks.find(text[i]) == std::string_view::npos &&
           space_size(text.substr(i, 3)) == 0 && comment_end(text, i) == i) {
        ++i;
    }
    return i;
}

/// The next token of `text` at or after `from`. White space and comments are skipped: // and # to
/// the end of the line, /* to */, and the lines with ``` that surround a text copied from a chat or
/// a web page.
JsonToken next_json_token(std::string_view text, std::size_t from) {
    using Kind = JsonTokenKind;
    for (;;) {
        if (from >= text.size()) return {Kind::End, text.size(), text.size()};
        if (const std::size_t size = space_size(text.substr(from, 3))) {
            from += size;
            continue;
        }
        const std::size_t end = comment_end(text, from);
        if (end == std::string_view::npos) return {Kind::UnclosedComment, from, text.size()};
        if (end == from) break;
        from = end;
    }
    if (marks.find(text[from]) != std::string_view::npos) return {Kind::Mark, from, from + 1};
    if (text[from] == '"') {
        const std::size_t end = string_end(text, from);
        const bool is_closed = end < text.size() && text[end] == '"';
        return {is_closed ? Kind::String : Kind::UnclosedString, from, is_closed ? end + 1 : end};
    }
    if (const std::size_t size = other_quote_size(text.substr(from, 3))) {
        return {Kind::OtherQuotes, from, quoted_end(text, from + size)};
    }
    return {Kind::Word, from, word_end(text, from)};
}

using Kind = JsonTokenKind;

/// A token in a sentence.
constexpr std::size_t token_chars_max = 48;
/// The part of a line that is shown; the longest lines of a formatted file are shorter.
constexpr std::size_t line_chars_max = 100;

struct Mistake {
    std::size_t at = 0;
    std::string what{};
    /// Goes on with the sentence and quotes the text, so it is left out where that is secret.
    std::string quote{};
};

/// Cuts words that are as long as keys, permits and tokens, which a log should not repeat.
std::string without_long_words(std::string_view text) {
    constexpr std::size_t word_chars_max = 32;
    constexpr std::size_t kept_chars = 8;
    std::string kept;
    while (!text.empty()) {
        const std::size_t end = std::min(text.find_first_of(" \"'/,:"), text.size());
        const std::string_view word = text.substr(0, end);
        const bool is_long = word.size() > word_chars_max;
        kept.append(is_long ? word.substr(0, kept_chars) : word).append(is_long ? "..." : "");
        kept.append(text.substr(end, 1));
        text.remove_prefix(std::min(end + 1, text.size()));
    }
    return kept;
}

std::string shown(std::string_view text) {
    return readable(without_long_words(text), token_chars_max);
}

/// Removes digits from the front of `text`. Returns whether there were any.
bool take_digits(std::string_view& text) {
    const std::size_t size = std::min(text.find_first_not_of("0123456789"), text.size());
    text.remove_prefix(size);
    return size > 0;
}

bool is_number(std::string_view word) {
    if (word.starts_with('-')) word.remove_prefix(1);
    if (word.size() > 1 && word[0] == '0' && ascii::is_digit(word[1])) return false;
    if (!take_digits(word)) return false;
    if (word.starts_with('.')) {
        word.remove_prefix(1);
        if (!take_digits(word)) return false;
    }
    if (word.starts_with('e') || word.starts_with('E')) {
        word.remove_prefix(1);
        if (word.starts_with('-') || word.starts_with('+')) word.remove_prefix(1);
        if (!take_digits(word)) return false;
    }
    return word.empty();
}

/// Punctuation of keyboards for other scripts, and of other formats, with that of JSON.
struct Lookalike {
    std::string_view text;
    const char* meant;
};
constexpr std::array lookalikes{
    Lookalike{"\xef\xbc\x8c", ","},
    Lookalike{"\xe3\x80\x81", ","},
    Lookalike{";", ","},
    Lookalike{"\xef\xbc\x9a", ":"},
    Lookalike{"=", ":"},
    Lookalike{"\xef\xbd\x9b", "{"},
    Lookalike{"\xef\xbd\x9d", "}"},
    Lookalike{"\xef\xbc\xbb", "["},
    Lookalike{"\xef\xbc\xbd", "]"},
    Lookalike{"\xe3\x80\x90", "["},
    Lookalike{"\xe3\x80\x91", "]"},
};

bool is_lookalike(std::string_view text) {
    return std::ranges::any_of(lookalikes,
                               [text](const auto& each) { return text.starts_with(each.text); });
}

/// Quotation marks as web pages spell them.
bool is_of_web_page(std::string_view word) {
    return word.find("&quot;") != std::string_view::npos ||
           word.find("&#34;") != std::string_view::npos;
}

constexpr const char* web_page_quotes = "quotes are HTML-escaped; write \"";

std::optional<Mistake> mistake_in_word(std::string_view word, std::size_t at) {
    if (word == "true" || word == "false" || word == "null" || is_number(word)) return std::nullopt;
    if (is_of_web_page(word)) return Mistake{at, web_page_quotes};
    for (const Lookalike& each : lookalikes) {
        if (!word.starts_with(each.text)) continue;
        return Mistake{at, std::string("a look-alike character is used instead of ") + each.meant +
                               "; write " + each.meant};
    }
    const std::string small = lower(word);
    if (small == "true" || small == "false" || small == "null") {
        return Mistake{at, "JSON writes " + small + " in small letters"};
    }
    if (small == "none" || small == "nil" || small == "undefined") {
        return Mistake{at, "JSON's word for no value is null; write null"};
    }
    if (ascii::is_digit(word[0]) || ((word[0] == '-' || word[0] == '+' || word[0] == '.') &&
                                     word.size() > 1 && ascii::is_digit(word[1]))) {
        return Mistake{at, "not a valid JSON number; write it as a string in quotes",
                       ": \"" + shown(word) + "\""};
    }
    return Mistake{at, "quotes are missing around a string", "; write \"" + shown(word) + "\""};
}

/// The size of the character of UTF-8 at the front of `text`; 0 if there is none.
std::size_t character_size(std::string_view text) {
    const auto first = static_cast<unsigned char>(text[0]);
    if (first < 0x80) return 1;
    const std::size_t size = first >= 0xf0 ? 4 : first >= 0xe0 ? 3 : 2;
    if (first < 0xc2 || first > 0xf4 || text.size() < size) return 0;
    const bool is_whole = std::ranges::all_of(text.substr(1, size - 1), [](char c) {
        return (static_cast<unsigned char>(c) & 0xc0) == 0x80;
    });
    return is_whole ? size : 0;
}

std::optional<Mistake> mistake_in_escape(std::string_view rest, std::size_t at) {
    constexpr std::string_view known = "\"\\/bfnrtu";
    if (rest.size() < 2 || known.find(rest[1]) == std::string_view::npos) {
        return Mistake{at, "a string contains a single \\; write \\\\"};
    }
    const std::string_view digits = rest.substr(2, 4);
    const bool is_code = digits.size() == 4 && std::ranges::all_of(digits, [](char c) {
                             return ascii::is_digit(c) || (lower(c) >= 'a' && lower(c) <= 'f');
                         });
    if (rest[1] == 'u' && !is_code) {
        return Mistake{at, "\\u needs four hexadecimal digits; write \\\\u if that is the text"};
    }
    return std::nullopt;
}

std::optional<Mistake> mistake_in_string(std::string_view text, std::size_t at) {
    for (std::size_t i = 0; i < text.size();) {
        const auto byte = static_cast<unsigned char>(text[i]);
        if (byte < 0x20) {
            return Mistake{at + i, byte == '\t'
                                       ? "a string contains a tab; write \\t"
                                       : "a string contains a control character; remove it"};
        }
        if (text[i] == '\\') {
            if (auto found = mistake_in_escape(text.substr(i), at + i)) return found;
            i += 2;
            continue;
        }
        const std::size_t size = character_size(text.substr(i));
        if (size == 0) {
            return Mistake{at + i, "a letter is not in UTF-8; save the file as UTF-8"};
        }
        i += size;
    }
    return std::nullopt;
}

/// Follows the tokens of a text up to the first one that JSON does not allow there.
class Search {
  public:
    Search(std::string_view text, std::size_t depth_max) : text_(text), depth_max_(depth_max) {}

    std::optional<Mistake> run() {
        for (;;) {
            const JsonToken token = next_json_token(text_, last_.end);
            std::optional<Mistake> found = spelling(token);
            if (!found) found = place(token);
            if (found || token.kind == Kind::End || open_.size() > depth_max_) return found;
            last_ = token;
        }
    }

  private:
    enum class Expected : std::uint8_t { Value, Key, Colon, Comma };
    struct Open {
        char bracket;
        std::size_t at;
        std::set<std::string> keys{};
    };

    [[nodiscard]] std::string_view text_of(const JsonToken& token) const {
        return text_.substr(token.begin, token.end - token.begin);
    }
    [[nodiscard]] std::size_t line_of(std::size_t at) const {
        return 1 + static_cast<std::size_t>(std::ranges::count(text_.substr(0, at), '\n'));
    }

    /// Mistakes that do not depend on the place of the token.
    [[nodiscard]] std::optional<Mistake> spelling(const JsonToken& token) const {
        const std::string_view text = text_of(token);
        const std::size_t at = token.begin;
        switch (token.kind) {
            case Kind::UnclosedComment:
                return Mistake{at, "the comment is not closed; write */ at its end"};
            case Kind::OtherQuotes:
                return other_quotes(text, at);
            case Kind::UnclosedString:
                if (has_other_quote(text)) return other_quotes(text, at);
                return Mistake{at, "the string is not closed; write \" at its end"};
            case Kind::String:
                return mistake_in_string(text.substr(1, text.size() - 2), at + 1);
            default:
                return std::nullopt;
        }
    }

    static bool has_other_quote(std::string_view text) {
        for (std::size_t i = 1; i < text.size(); ++i) {
            if (static_cast<unsigned char>(text[i]) >= 0xc2 && other_quote_size(text.substr(i, 3)))
                return true;
        }
        return false;
    }

    static Mistake other_quotes(std::string_view text, std::size_t at) {
        const bool is_single = text[0] == '\'' || text[0] == '`';
        std::string inner;
        while (!text.empty()) {
            const std::size_t quote = text[0] == '"' ? 1 : other_quote_size(text.substr(0, 3));
            const std::size_t size =
                quote > 0 ? quote : std::max<std::size_t>(character_size(text), 1);
            if (quote == 0) inner += text.substr(0, size);
            text.remove_prefix(size);
        }
        return Mistake{at, std::string(is_single ? "single" : "typographic") + " quotes; write \"",
                       shown(inner.substr(0, inner.find_first_of(",]}"))) + "\""};
    }

    std::optional<Mistake> place(const JsonToken& token) {
        if (token.kind == Kind::End) return at_end();
        const std::string_view text = text_of(token);
        const char mark = token.kind == Kind::Mark ? text[0] : '\0';
        switch (expected_) {
            case Expected::Value:
                return value(token, mark);
            case Expected::Key:
                return key(token, mark);
            case Expected::Colon:
                if (is_lookalike(text)) return mistake_in_word(text, token.begin);
                if (mark != ':') return Mistake{last_.end, "a colon is missing", after_last()};
                expected_ = Expected::Value;
                return std::nullopt;
            case Expected::Comma:
                return comma(token, mark);
        }
        return std::nullopt;
    }

    std::optional<Mistake> value(const JsonToken& token, char mark) {
        const bool is_first = !open_.empty() && last_.begin == open_.back().at;
        if (mark == '{' || mark == '[') {
            open_.push_back({.bracket = mark, .at = token.begin});
            expected_ = mark == '{' ? Expected::Key : Expected::Value;
            return std::nullopt;
        }
        if (mark == ']' && is_first) return close(token, mark);
        if (mark == ',' && !is_first && text_[last_.begin] == ',') {
            return Mistake{token.begin, "a comma too many; remove one"};
        }
        if (mark != '\0') {
            return Mistake{token.begin, std::string("a value is missing before ") + mark};
        }
        if (token.kind == Kind::Word) {
            if (auto found = mistake_in_word(text_of(token), token.begin)) return found;
        }
        expected_ = Expected::Comma;
        return std::nullopt;
    }

    std::optional<Mistake> key(const JsonToken& token, char mark) {
        const std::string_view text = text_of(token);
        if (mark == '}') return close(token, mark);
        if (mark == ',') return Mistake{token.begin, "a comma too many; remove it"};
        if (mark != '\0')
            return Mistake{token.begin, std::string("a key is missing before ") + mark};
        if (token.kind == Kind::Word && is_of_web_page(text)) {
            return Mistake{token.begin, web_page_quotes};
        }
        if (token.kind == Kind::Word) {
            return Mistake{token.begin, "quotes are missing around a key",
                           "; write \"" + shown(text) + "\""};
        }
        const std::string name = lower(text.substr(1, text.size() - 2));
        if (!open_.back().keys.insert(name).second) {
            return Mistake{token.begin, "a key appears twice", ": '" + shown(name) + "'"};
        }
        expected_ = Expected::Colon;
        return std::nullopt;
    }

    std::optional<Mistake> comma(const JsonToken& token, char mark) {
        if (mark == '}' || mark == ']') return close(token, mark);
        if (open_.empty()) return after_the_end(token, mark);
        if (mark == ',') {
            expected_ = open_.back().bracket == '{' ? Expected::Key : Expected::Value;
            return std::nullopt;
        }
        if (mark == ':') {
            return Mistake{token.begin, open_.back().bracket == '['
                                            ? "a list has no keys; write { } around them"
                                            : "a colon too many; remove it, or write a comma before"
                                              " the key"};
        }
        const bool touches = token.begin == last_.end && text_[last_.begin] == '"';
        if (touches && has_other_quote(text_of(last_))) {
            return other_quotes(text_of(last_), last_.begin);
        }
        const bool is_mark_alone = std::ranges::any_of(
            lookalikes, [&](const Lookalike& each) { return text_of(token) == each.text; });
        if (touches && !is_mark_alone) {
            return Mistake{last_.end - 1,
                           "a quote ends the string here; write \\\" if it is part of the string, "
                           "or add the missing quote before it"};
        }
        const std::string_view text = text_of(token);
        if (is_lookalike(text)) return mistake_in_word(text, token.begin);
        return Mistake{last_.end, "a comma is missing", after_last()};
    }

    Mistake after_the_end(const JsonToken& token, char mark) const {
        if (mark == ':') return {0, "a { is missing at the beginning"};
        const bool goes_on = token.kind == Kind::Word && token.begin == last_.end;
        if (goes_on || mark == '\0') return {token.begin, "more text follows the end; remove it"};
        return {token.begin, "another value follows; write all of them in one list, in [ ]"};
    }

    std::optional<Mistake> close(const JsonToken& token, char mark) {
        if (open_.empty()) {
            return Mistake{token.begin, std::string("a ") + mark + " too many; remove it"};
        }
        const char opened = open_.back().bracket;
        const char wanted = opened == '{' ? '}' : ']';
        if (wanted != mark) {
            return Mistake{token.begin, std::string("the ") + opened + " of line " +
                                            std::to_string(line_of(open_.back().at)) +
                                            " is not closed yet; write " + wanted + " before " +
                                            mark};
        }
        open_.pop_back();
        expected_ = Expected::Comma;
        return std::nullopt;
    }

    std::optional<Mistake> at_end() const {
        if (open_.empty()) return std::nullopt;
        const char opened = open_.back().bracket;
        return Mistake{open_.back().at, std::string("the ") + opened + " is not closed; write " +
                                            (opened == '{' ? '}' : ']') + " where it ends"};
    }

    [[nodiscard]] std::string after_last() const { return " after " + shown(text_of(last_)); }

    std::string_view text_;
    std::size_t depth_max_;
    std::vector<Open> open_{};
    JsonToken last_{};
    Expected expected_ = Expected::Value;
};

/// The line around `at` without its indentation, or a part of it if it is long.
std::string line_around(std::string_view text, std::size_t at) {
    const std::size_t start = at == 0 ? 0 : text.rfind('\n', at - 1) + 1;
    const std::size_t end = std::min(text.find('\n', at), text.size());
    std::string_view line = text.substr(start, end - start);
    if (line.size() > line_chars_max) {
        const std::size_t before = std::min(at - start, line_chars_max / 2);
        line = text.substr(at - before, std::min(end - (at - before), line_chars_max));
    }
    return readable(without_long_words(without_outer_space(line)), 2 * line_chars_max);
}

std::size_t column_of(std::string_view text, std::size_t at) {
    const std::size_t start = at == 0 ? 0 : text.rfind('\n', at - 1) + 1;
    const auto characters = std::ranges::count_if(text.substr(start, at - start), [](char c) {
        return (static_cast<unsigned char>(c) & 0xc0) != 0x80;
    });
    return 1 + static_cast<std::size_t>(characters);
}

/// Returns a printable sentence with line, column and remedy, or "" if it finds no mistake. The
/// parser knows only what it expected; this compares the tokens with the mistakes that people make.
/// Brackets that are nested deeper than `depth_max` end the search.
std::string find_json_mistake(std::string_view text, std::size_t depth_max, Quoting quoting) {
    if (without_outer_space(text).empty()) return "is empty";
    if (const std::string_view format = foreign_format(text); !format.empty()) {
        return "is " + std::string(format) + ", not JSON";
    }
    const std::optional<Mistake> mistake = Search(text, depth_max).run();
    if (!mistake) return {};
    const auto line = 1 + std::ranges::count(text.substr(0, mistake->at), '\n');
    std::string sentence = "line " + std::to_string(line) + ", column " +
                           std::to_string(column_of(text, mistake->at)) + ": " + mistake->what;
    if (quoting == Quoting::Hidden) return sentence;
    return sentence + mistake->quote + "; the line is: " + line_around(text, mistake->at);
}

bool is_mark(std::string_view text, const JsonToken& token, std::string_view wanted) {
    return token.kind == JsonTokenKind::Mark &&
           wanted.find(text[token.begin]) != std::string_view::npos;
}

/// Replaces comments and unusual white space by spaces, one for each character, so that lines and
/// columns stay, and removes commas that nothing follows. Works in place, since `text` may hold
/// secrets.
void make_strict(std::string& text) {
    std::size_t kept = 0;
    const auto keep_space = [&](std::size_t from, std::size_t to) {
        while (from < to) {
            const std::string_view rest = std::string_view(text).substr(from, 3);
            const std::size_t separator = line_separator_size(rest);
            const bool ends_line = rest[0] == '\n' || separator > 0;
            from += std::max<std::size_t>(separator, 1);
            while (from < to && (static_cast<unsigned char>(text[from]) & 0xc0) == 0x80) ++from;
            text[kept++] = ends_line ? '\n' : ' ';
        }
    };
    std::size_t read = 0;
    // The latest comma, if a value precedes it; npos otherwise.
    std::size_t comma = std::string::npos;
    bool follows_value = false;
    for (;;) {
        const JsonToken token = next_json_token(text, read);
        const bool closes = is_mark(text, token, "}]");
        const bool is_comma = is_mark(text, token, ",");
        const bool is_value = closes || token.kind != JsonTokenKind::Mark;
        const bool is_end = token.kind == JsonTokenKind::End;
        if ((closes || is_end) && comma != std::string::npos) text[comma] = ' ';
        keep_space(read, token.begin);
        if (is_end) break;
        comma = is_comma && follows_value ? kept : std::string::npos;
        follows_value = is_value;
        std::copy(text.begin() + std::ptrdiff_t(token.begin),
                  text.begin() + std::ptrdiff_t(token.end), text.begin() + std::ptrdiff_t(kept));
        kept += token.end - token.begin;
        read = token.end;
    }
    text.resize(kept);
}

}  // namespace

Result<Json> parse_edited_json(std::string_view bytes, const JsonLimits& limits, Quoting quoting) {
    if (bytes.size() > limits.bytes_max) {
        return fail("is larger than " + std::to_string(limits.bytes_max) + " bytes");
    }
    auto decoded = decode_text(bytes);
    if (!decoded) return tl::unexpected(decoded.error());
    std::string text = *std::move(decoded);
    make_strict(text);
    // UTF-16 grows by half at most when it is decoded.
    Result<Json> json = parse_json(text, {.bytes_max = limits.bytes_max + limits.bytes_max / 2,
                                          .depth_max = limits.depth_max,
                                          .values_max = limits.values_max});
    const Secret wiped(std::move(text));
    if (json) return json;
    const std::string mistake = find_json_mistake(wiped.text(), limits.depth_max, quoting);
    if (!mistake.empty()) return fail(mistake);
    return quoting == Quoting::Shown ? std::move(json) : fail("is not valid JSON");
}

}  // namespace scrimp

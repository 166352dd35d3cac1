// Reads JSON with comments and trailing commas. Boost.JSON parses the text without its comments,
// because version 1.81 misses the end of a comment in `**/`.
#include <algorithm>
#include <cmath>
#include <string>
#include <utility>

#include <boost/json/basic_parser_impl.hpp>

#include "base/ascii.h"
#include "base/bytes.h"
#include "text/edited_text.h"
#include "text/json.h"
#include "text/json_builder.h"
#include "text/json_tokens.h"

namespace scrimp {
namespace {

/// The handler of boost::json::basic_parser, which delivers keys and strings in parts.
struct BoostJsonEvents {
    using Text = boost::json::string_view;
    using Error = boost::system::error_code;

    static constexpr std::size_t max_object_size = -1UL;
    static constexpr std::size_t max_array_size = -1UL;
    static constexpr std::size_t max_key_size = -1UL;
    static constexpr std::size_t max_string_size = -1UL;

    explicit BoostJsonEvents(const JsonLimits& limits) : builder(limits) {}

    static bool check(bool is_accepted, Error& error) {
        if (!is_accepted) error = boost::json::error::syntax;
        return is_accepted;
    }
    std::string whole(Text last) { return std::move(std::exchange(parts, {}).append(last)); }

    static bool on_document_begin(Error&) { return true; }
    static bool on_document_end(Error&) { return true; }
    static bool on_comment_part(Text, Error&) { return true; }
    static bool on_comment(Text, Error&) { return true; }
    static bool on_number_part(Text, Error&) { return true; }
    bool on_object_begin(Error& error) { return check(builder.open(Json::object()), error); }
    bool on_array_begin(Error& error) { return check(builder.open(Json::array()), error); }
    bool on_object_end(std::size_t, Error&) { return builder.close(); }
    bool on_array_end(std::size_t, Error&) { return builder.close(); }
    bool on_key_part(Text part, std::size_t, Error&) { return parts.append(part), true; }
    bool on_string_part(Text part, std::size_t, Error&) { return parts.append(part), true; }
    bool on_key(Text last, std::size_t, Error& error) {
        return check(builder.key(whole(last)), error);
    }
    bool on_string(Text last, std::size_t, Error& error) { return add(whole(last), error); }
    bool on_null(Error& error) { return add(nullptr, error); }
    bool on_bool(bool value, Error& error) { return add(value, error); }
    bool on_uint64(std::uint64_t value, Text, Error& error) { return add(value, error); }
    bool on_int64(std::int64_t value, Text, Error& error) {
        return add(value < 0 ? Json(value) : Json(static_cast<std::uint64_t>(value)), error);
    }
    bool on_double(double value, Text, Error& error) {
        return check(
            std::isfinite(value) ? builder.value(value) : builder.stop("the number is too large"),
            error);
    }
    bool add(Json value, Error& error) { return check(builder.value(std::move(value)), error); }

    JsonBuilder builder;
    std::string parts;
};

/// Boost.JSON reports most errors as "syntax error", so the cause follows from the character at
/// which it has stopped. The file may contain secrets, so no cause quotes it.
std::string syntax_error_at(std::string_view text, std::size_t offset) {
    const std::string_view rest = text.substr(offset);
    if (rest.empty()) return "the file ends before a bracket or a string is closed";
    if (offset > 0 && text[offset - 1] == '\\') return "a backslash must be written as \\\\";
    if (starts_with_curly_quote(rest)) return "typographic quotes; write \"";
    if (!is_utf8(rest.substr(0, rest.find('\n')))) return "the line is not valid UTF-8";
    if (rest[0] == '\n' || rest[0] == '\t') return "a string is not closed, or contains a tab";
    if (space_size(rest) > 0) return "a non-breaking or invisible space; type an ordinary one";
    if (rest[0] == '\'') return "single quotes; write \"";
    if (rest[0] == '#') return "a comment must begin with //";
    if (rest[0] == '"') return "a comma or a colon is missing before this string";
    if (ascii::is_alphanumeric_or("/", rest[0]))
        return "a comma is missing, or a key or a string is not in double quotes";
    return "unexpected " + in_quotes(rest.substr(0, 1));
}

/// Replaces each comment with spaces, so that all other bytes keep their offsets.
std::string with_blank_comments(std::string text) {
    for (std::size_t at = 0; at < text.size();) {
        const std::string_view rest = std::string_view(text).substr(at);
        const std::size_t comment = json_comment_size(rest);
        if (comment == 0 && rest.starts_with("/*")) break;  // The parser stops here too.
        text.replace(at, comment, comment, ' ');
        at += rest.starts_with('"') ? json_string_size(rest) : std::max<std::size_t>(comment, 1);
    }
    return text;
}

}  // namespace

Result<Json> parse_edited_json(std::string_view bytes, const JsonLimits& limits) {
    if (bytes.size() > limits.bytes_max)
        return fail("is larger than " + std::to_string(limits.bytes_max) + " bytes");
    auto decoded = decode_text(bytes);
    if (!decoded) return tl::unexpected(decoded.error());
    const Secret secret(*std::move(decoded));
    const std::string& text = secret.text();

    const Secret blanked(with_blank_comments(text));
    if (blanked.text().find_first_not_of(" \t\n") == std::string::npos) return fail("is empty");

    boost::json::parse_options options;
    options.max_depth = limits.depth_max + 1;  // The builder reports this limit.
    options.allow_trailing_commas = true;
    boost::json::basic_parser<BoostJsonEvents> parser(options, limits);
    boost::system::error_code error;
    const std::size_t offset = parser.write_some(false, blanked.text().data(), text.size(), error);

    JsonBuilder& builder = parser.handler().builder;
    if (!error && offset == text.size()) return builder.take_root();
    const std::string position = text_position(text, offset) + ": ";
    if (!builder.error().empty()) return fail(position + builder.error());
    if (text.compare(offset, 2, "/*") == 0)
        return fail(position + "invalid JSON: the file ends before this comment is closed");
    if (builder.is_empty() && ascii::is_alphanumeric_or("<-/", text[offset]))
        return fail(position + "invalid JSON: the text must begin with { or [");
    return fail(position + "invalid JSON: " +
                (error ? syntax_error_at(text, offset) : "more text follows the end"));
}

}  // namespace scrimp

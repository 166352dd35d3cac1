// Reads JSON with comments and trailing commas through Boost.JSON.
#include <bit>
#include <cmath>
#include <string>
#include <utility>

#include <boost/json/basic_parser_impl.hpp>

#include "base/ascii.h"
#include "base/bytes.h"
#include "text/edited_text.h"
#include "text/json.h"
#include "text/json_builder.h"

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
    if (rest.empty()) return "the file ends before a bracket, a string or a comment is closed";
    if (offset > 0 && text[offset - 1] == '\\') return "a backslash must be written as \\\\";
    if (starts_with_curly_quote(rest)) return "typographic quotes; write \"";
    if (!is_utf8(rest.substr(0, rest.find('\n')))) return "the line is not valid UTF-8";
    if (rest[0] == '\n' || rest[0] == '\t') return "a string is not closed, or contains a tab";
    if (space_size(rest) > 0) return "a non-breaking or invisible space; type an ordinary one";
    if (rest[0] == '\'') return "single quotes; write \"";
    if (rest[0] == '#') return "a comment must begin with //";
    if (rest[0] == '"') return "a comma or a colon is missing before this string";
    if (ascii::is_alphanumeric_or("", rest[0]))
        return "a comma is missing, or a key or a string is not in double quotes";
    return "unexpected " + in_quotes(rest.substr(0, 1));
}

/// Reads a text that may have comments and trailing commas.
class EditedJsonParser : public boost::json::basic_parser<BoostJsonEvents> {
  public:
    explicit EditedJsonParser(const JsonLimits& limits) : basic_parser(options(limits), limits) {}

  private:
    static boost::json::parse_options options(const JsonLimits& limits) {
        boost::json::parse_options options;
        options.max_depth = limits.depth_max + 1;  // The builder reports this limit.
        options.allow_comments = true;
        options.allow_trailing_commas = true;
        return options;
    }
};

/// Returns the length of the longest prefix that more text could make valid.
std::size_t valid_prefix_size(std::string_view text, const JsonLimits& limits) {
    std::size_t valid = 0;
    for (std::size_t step = std::bit_floor(text.size()); step > 0; step /= 2) {
        if (valid + step > text.size()) continue;
        boost::system::error_code error;
        const std::string_view prefix = text.substr(0, valid + step);
        EditedJsonParser(limits).write_some(true, prefix.data(), prefix.size(), error);
        if (!error) valid += step;
    }
    return valid;
}

bool has_only_comments(const std::string& text) {
    const Secret completed(text + "\n[]");
    boost::system::error_code error;
    EditedJsonParser(JsonLimits{})
        .write_some(false, completed.text().data(), completed.text().size(), error);
    return !error;
}

}  // namespace

Result<Json> parse_edited_json(std::string_view bytes, const JsonLimits& limits) {
    if (bytes.size() > limits.bytes_max)
        return fail("is larger than " + std::to_string(limits.bytes_max) + " bytes");
    auto decoded = decode_text(bytes);
    if (!decoded) return tl::unexpected(decoded.error());
    const Secret secret(*std::move(decoded));
    const std::string& text = secret.text();

    EditedJsonParser parser(limits);
    boost::system::error_code error;
    std::size_t offset = parser.write_some(false, text.data(), text.size(), error);
    // Boost.JSON returns an offset outside the text if a slash before a value begins no comment, or
    // one that does not end.
    if (offset > text.size()) offset = valid_prefix_size(text, limits);

    JsonBuilder& builder = parser.handler().builder;
    if (builder.is_empty() && has_only_comments(text)) return fail("is empty");
    if (!error && offset == text.size()) return builder.take_root();
    const std::string position = text_position(text, offset) + ": ";
    if (!builder.error().empty()) return fail(position + builder.error());
    if (builder.is_empty() && ascii::is_alphanumeric_or("<-", text[offset]))
        return fail(position + "invalid JSON: the text must begin with { or [");
    return fail(position + "invalid JSON: " +
                (error ? syntax_error_at(text, offset) : "more text follows the end"));
}

}  // namespace scrimp

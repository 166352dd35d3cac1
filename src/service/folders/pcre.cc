#include "service/folders/pcre.h"

#define PCRE2_CODE_UNIT_WIDTH 8
#include <pcre2.h>

#include <algorithm>
#include <memory>

#include <fmt/format.h>

#include "base/ascii.h"
#include "base/lines.h"

namespace scrimp::service {
namespace {

constexpr std::size_t npos = std::string_view::npos;

std::string_view take_bytes(std::string_view& text, std::size_t count) {
    const std::string_view taken = text.substr(0, count);
    text.remove_prefix(taken.size());
    return taken;
}

std::string printable_byte(std::string_view byte) {
    return ascii::is_printable(byte) ? std::string(byte) : pcre_literal(byte);
}

std::string without_line_break(std::string_view atom) {
    return fmt::format(R"((?:(?!\n){}))", atom);
}

// Each of the following functions takes what follows the character that begins its construct.

std::optional<std::string> take_pcre_escape(std::string_view& rest) {
    if (rest.empty()) return std::nullopt;
    const char kind = rest.front();
    if (!ascii::is_alphanumeric_or("", kind)) return pcre_literal(take_bytes(rest, 1));
    if (std::string_view("dDwWsShHvVbBtrnfeax0").find(kind) == npos || rest.starts_with("x{"))
        return std::nullopt;
    std::string_view digits;
    if (kind == 'x' || kind == '0') digits = kind == 'x' ? "0123456789abcdefABCDEF" : "01234567";
    return "\\" + std::string(take_bytes(
                      rest, std::min<std::size_t>(rest.find_first_not_of(digits, 1), 3)));
}

std::optional<std::string> take_pcre_class(std::string_view& rest) {
    std::string result = skip(rest, "^") ? "[^" : "[";
    if (skip(rest, "]")) result += "\\]";
    while (!skip(rest, "]")) {
        if (rest.empty()) return std::nullopt;
        const std::size_t name_end = rest.find_first_not_of("^abcdefghijklmnopqrstuvwxyz", 2);
        if (rest.starts_with("[:") && name_end != npos && rest.substr(name_end).starts_with(":]")) {
            result += take_bytes(rest, name_end + 2);
        } else if (skip(rest, "\\")) {
            const auto escape = take_pcre_escape(rest);
            if (!escape) return std::nullopt;
            result += *escape;
        } else {
            result += rest.front() == '-' ? std::string(take_bytes(rest, 1))
                                          : pcre_literal(take_bytes(rest, 1));
        }
    }
    return without_line_break(result + "]");
}

std::optional<std::string> take_pcre_group(std::string_view& rest) {
    if (rest.starts_with('*')) return std::nullopt;
    if (!skip(rest, "?")) return "(?:";
    for (const char* const kind : {":", "=", "!", "<=", "<!", ">", "i:", "i)", "-i:", "-i)"}) {
        if (skip(rest, kind)) return std::string("(?") + kind;
    }
    if (!skip(rest, "<") && !skip(rest, "P<")) return std::nullopt;
    take_until(rest, '>');
    return "(?:";
}

std::optional<std::string> take_pcre_atom(std::string_view& rest, std::string_view start) {
    if (skip(rest, "^") || skip(rest, "\\A")) return std::string(start);
    if (skip(rest, "\\z") || skip(rest, "\\Z")) return "$";
    if (skip(rest, "(")) return take_pcre_group(rest);
    if (skip(rest, "[")) return take_pcre_class(rest);
    if (!skip(rest, "\\")) return printable_byte(take_bytes(rest, 1));
    const bool may_be_line_break = rest.find_first_of("DWsHvnx0") == 0;
    const auto escape = take_pcre_escape(rest);
    return escape && may_be_line_break ? without_line_break(*escape) : escape;
}

}  // namespace

std::optional<bool> pcre_matches(std::string_view pattern, std::string_view subject,
                                 bool ignores_case) {
    const std::string limited = std::string(pcre_step_limit).append(pattern);
    // A later limit in the pattern would replace ours.
    if (pattern.starts_with("(*")) return std::nullopt;
    int error = 0;
    PCRE2_SIZE offset = 0;
    const std::unique_ptr<pcre2_code, decltype(&pcre2_code_free)> code(
        pcre2_compile(reinterpret_cast<PCRE2_SPTR>(limited.data()), limited.size(),
                      ignores_case ? PCRE2_CASELESS : 0, &error, &offset, nullptr),
        pcre2_code_free);
    const std::unique_ptr<pcre2_match_data, decltype(&pcre2_match_data_free)> data(
        pcre2_match_data_create(1, nullptr), pcre2_match_data_free);
    if (!code || !data) return std::nullopt;
    const std::string text(subject);
    const int result = pcre2_match(code.get(), reinterpret_cast<PCRE2_SPTR>(text.c_str()),
                                   text.size(), 0, 0, data.get(), nullptr);
    return result < PCRE2_ERROR_NOMATCH ? std::nullopt : std::optional(result >= 0);
}

std::string pcre_literal(std::string_view text) {
    std::string pattern;
    for (const char c : text) {
        if (ascii::is_alphanumeric_or("/_", c)) {
            pattern += c;
        } else if (c == '.' || c == '-') {
            pattern += {'\\', c};
        } else {
            pattern += fmt::format("\\x{:02x}", static_cast<unsigned char>(c));
        }
    }
    return pattern;
}

std::optional<std::string> pcre_within_line(std::string_view pattern, std::string_view start) {
    if (!pcre_matches(pattern, "")) return std::nullopt;
    bool is_anchored = skip(pattern, "^");
    const std::string anchor(is_anchored ? start : "");
    std::string result;
    for (int depth = 0; !pattern.empty();) {
        const auto atom = take_pcre_atom(pattern, start);
        if (!atom) return std::nullopt;
        depth += static_cast<int>(std::ranges::count(*atom, '(') - std::ranges::count(*atom, ')'));
        if (depth < 0) return std::nullopt;
        is_anchored = is_anchored && (depth > 0 || *atom != "|");
        result += *atom;
    }
    return is_anchored ? "(?:" + result + ")" : ".*?(?:" + anchor + result + ")";
}

}  // namespace scrimp::service

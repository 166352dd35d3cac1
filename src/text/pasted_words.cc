#include "text/pasted_words.h"

#include <algorithm>
#include <array>
#include <optional>
#include <string_view>

#include "base/ascii.h"
#include "base/lines.h"
#include "base/strings.h"
#include "text/canonical.h"

namespace scrimp {
namespace {

constexpr auto pasted_dashes = std::to_array<std::string_view>(
    {"-", "\u2010", "\u2011", "\u2012", "\u2013", "\u2014", "\u2015", "\u2212"});
/// Which of them opens a quotation depends on the language.
constexpr auto pasted_quotes = std::to_array<std::string_view>(
    {"\u2018", "\u2019", "\u201a", "\u201c", "\u201d", "\u201e", "\u00ab", "\u00bb"});

bool skip_any(std::string_view& text, std::span<const std::string_view> prefixes) {
    return std::ranges::any_of(prefixes,
                               [&text](std::string_view each) { return skip(text, each); });
}

bool remove_closing_quote(std::string& text) {
    const auto found = std::ranges::find_if(
        pasted_quotes, [&text](std::string_view each) { return text.ends_with(each); });
    if (found != pasted_quotes.end()) text.resize(text.size() - found->size());
    return found != pasted_quotes.end();
}

/// Returns the flag with hyphens, or nothing if the word is not a flag.
std::optional<std::string> plain_flag(std::string_view word) {
    if (!skip_any(word, pasted_dashes)) return std::nullopt;
    skip_any(word, pasted_dashes);
    const std::size_t equals = std::min(word.find('='), word.size());
    const std::string name = canonical::plain_text(word.substr(0, equals));
    if (name.empty() || ascii::is_digit(name.front()) ||
        lower(name).find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-_") !=
            std::string::npos)
        return std::nullopt;
    return (name.size() == 1 ? "-" : "--") + name + std::string(word.substr(equals));
}

/// A value may contain a no-break space, so a word is split only if it has a command or a flag.
std::vector<std::string> split_at_other_spaces(const std::string& word, bool is_command) {
    std::string spaced = word;
    for (const std::string_view each : {"\u00a0", "\u202f", "\u2009", "\u3000"}) {
        for (auto at = spaced.find(each); at != std::string::npos; at = spaced.find(each, at))
            spaced.replace(at, each.size(), " ");
    }
    std::vector<std::string> parts;
    for (std::string_view rest = trimmed(spaced); !rest.empty();)
        parts.emplace_back(take_word(rest));
    const auto is_flag = [](const std::string& each) { return plain_flag(each).has_value(); };
    return is_command || std::ranges::any_of(parts, is_flag) ? parts : std::vector{word};
}

/// A word with an ordinary space was quoted for the shell, so it is meant as it is.
bool may_be_pasted(const std::string& word) {
    return !ascii::is_printable(word) && word.find_first_of(" \t\n") == std::string::npos;
}

/// Joins the words up to the closing quote, if `words[at]` opens a quotation.
void join_quoted(std::vector<std::string>& words, std::size_t at) {
    const std::size_t begin = words[at].starts_with("--") ? words[at].find('=') + 1 : 0;
    std::string_view first = std::string_view(words[at]).substr(begin);
    if (!skip_any(first, pasted_quotes)) return;
    std::string joined = words[at].substr(0, begin).append(first);
    for (std::size_t last = at; last < words.size(); ++last) {
        if (last > at) joined.append(" ").append(words[last]);
        if (!remove_closing_quote(joined)) continue;
        words[at] = std::move(joined);
        words.erase(words.begin() + static_cast<std::ptrdiff_t>(at) + 1,
                    words.begin() + static_cast<std::ptrdiff_t>(last) + 1);
        return;
    }
}

}  // namespace

std::vector<std::string> plain_words(std::span<const std::string> typed) {
    std::vector<std::string> words(typed.begin(), typed.end());
    for (std::size_t at = 0; at < words.size() && words[at] != "--"; ++at) {
        if (!may_be_pasted(words[at])) continue;
        const std::vector<std::string> parts = split_at_other_spaces(words[at], at == 0);
        if (parts.empty()) continue;
        words[at] = plain_flag(parts.front()).value_or(parts.front());
        words.insert(words.begin() + static_cast<std::ptrdiff_t>(at) + 1, parts.begin() + 1,
                     parts.end());
        // Only `deploy` takes a command after two hyphens.
        if (words.front() == "deploy" && (words[at] == "\u2013" || words[at] == "\u2014")) {
            words[at] = "--";
            break;
        }
        join_quoted(words, at);
    }
    return words;
}

}  // namespace scrimp

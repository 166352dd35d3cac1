#include "service/folders/apache_syntax.h"

#include <algorithm>
#include <utility>

#include "base/ascii.h"
#include "base/lines.h"
#include "base/replace.h"
#include "base/strings.h"
#include "service/folders/pcre.h"

namespace scrimp::service {
namespace {

/// Sections are evaluated recursively.
constexpr std::size_t apache_nesting_max = 20;

/// The directives that are valid with any arguments, as far as we can tell. Few of them protect
/// anything. A final `*` stands for any suffix.
constexpr std::string_view unchecked_directives =
    "acceptpathinfo action add* auth* browsermatch* cache* cgi* charset* checkcaseonly "
    "checkspelling contentdigest cookie* default* deflate* directory* enablemmap enablesendfile "
    "errordocument expires* fallbackresource fancyindexing fcgid* fileetag filter* force* header "
    "headername index* languagepriority limit* modpagespeed* multiviewsmatch options passenger* "
    "passenv php_* readmename remove* requestheader rewritebase rewriteoptions rlimit* script "
    "sec* serversignature session* setenv* sethandler setinputfilter setoutputfilter ssi* ssl* "
    "substitute* suphp_* unsetenv xbithack xsendfile* "
    "<else <elseif <files <if <ifdefine <ifdirective <iffile <ifmodule <ifsection <ifversion "
    "<limit <limitexcept <requireall <requireany <requirenone";

bool is_unchecked_directive(std::string_view name) {
    for (std::string_view rest = unchecked_directives; !rest.empty();) {
        const std::string_view known = take_word(rest);
        if (known.ends_with('*') ? name.starts_with(trimmed(known, "*")) : name == known)
            return ascii::is_alphanumeric_or("<_", name);
    }
    return false;
}

/// Accepts addresses, networks, host names, "all" and "env=NAME".
bool is_apache_host(std::string_view word) {
    return ascii::is_alphanumeric_or(".:/-_=!*", word);
}

std::vector<std::string> apache_words(std::string_view line) {
    std::vector<std::string> words;
    for (line = trimmed(line); !line.empty(); line = trimmed(line)) {
        const char quote = line.front();
        const bool is_quoted = skip(line, "\"") || skip(line, "'");
        std::string& word = words.emplace_back();
        while (!line.empty() &&
               (is_quoted ? line.front() != quote : line.find_first_of(" \t") != 0)) {
            const std::size_t size = line.size() > 1 && line.front() == '\\' ? 2 : 1;
            word += is_quoted && size == 2 && line[1] == quote ? line.substr(1, 1)
                                                               : line.substr(0, size);
            line.remove_prefix(size);
        }
        line.remove_prefix(line.empty() ? 0 : 1);
    }
    return words;
}

/// Returns a directive without a name if the line is malformed.
ApacheDirective parse_apache_line(std::string_view text, int number) {
    if (text.starts_with('<')) {
        if (text.find('>') == std::string_view::npos) return {number};
        text = text.substr(0, text.rfind('>'));  // A remark may follow.
    }
    std::vector<std::string> words = apache_words(text);
    ApacheDirective directive{number, lower(words.front()), {words.begin() + 1, words.end()}};
    const std::string& name = directive.name;
    if (name == "order" || name == "allow" || name == "deny" || name == "require") {
        auto& all = directive.arguments;
        all.erase(std::ranges::find_if(all, [](auto& each) { return each.starts_with('#'); }),
                  all.end());
    }
    return directive;
}

}  // namespace

std::string ApacheDirective::argument(std::size_t index) const {
    return index < arguments.size() ? arguments[index] : "";
}

std::string ApacheDirective::keyword(std::size_t index) const {
    return lower(argument(index));
}

bool ApacheDirective::has(std::string_view keyword) const {
    return std::ranges::any_of(
        arguments, [keyword](const auto& each) { return equal_but_for_case(each, keyword); });
}

std::optional<std::string> ApacheDirective::flag(std::string_view short_name,
                                                 std::string_view long_name) const {
    const std::string list = keyword(2);
    for (std::string_view rest = trimmed(list, "[]"); !rest.empty();) {
        std::string_view value = trimmed(take_until(rest, ','));
        const std::string_view key = take_until(value, '=');
        if (key == short_name || key == long_name) return std::string(value);
    }
    return std::nullopt;
}

bool ApacheDirective::is_valid() const {
    const std::string first = keyword(0);
    const std::size_t count = arguments.size();
    if (name == "order") {
        return count == 1 &&
               (first == "allow,deny" || first == "deny,allow" || first == "mutual-failure");
    }
    if (name == "allow" || name == "deny")
        return first == "from" && count > 1 && std::ranges::all_of(arguments, is_apache_host);
    if (name == "satisfy") return first == "all" || first == "any";
    if (name == "require") {
        const std::size_t at = first == "not" ? 1 : 0;
        if (keyword(at) != "all") return count > at && is_apache_host(keyword(at));
        return count == at + 2 && (has("granted") || has("denied"));
    }
    if (name == "rewriteengine") return first == "on" || first == "off";
    if (name == "rewriterule" || name == "rewritecond") {
        const std::string flags = argument(2);
        return count > 1 && (count == 2 || (flags.starts_with('[') && flags.ends_with(']')));
    }
    if (name.starts_with("redirect")) return count > 1;
    if (name == "<filesmatch") return count == 1 && pcre_matches(argument(0), "").has_value();
    return is_unchecked_directive(name);
}

ApacheFile parse_apache_file(std::string text) {
    // Such a file is usually in UTF-16.
    if (text.find('\0') != std::string::npos) return {.malformed_line = 1};
    // A replacement of another length would take quadratic time.
    replace_all(text, "\xEF\xBB\xBF", "   ");
    for (std::size_t at = 0; at < text.size(); ++at) {
        if (text[at] == '\r' && text[at + 1] != '\n') text[at] = '\n';
    }
    int malformed = 0;
    const auto reject = [&malformed](int line) { malformed = malformed == 0 ? line : malformed; };
    std::vector<ApacheDirective> open(1);
    const auto close = [&open] {
        ApacheDirective section = std::move(open.back());
        open.pop_back();
        open.back().children.push_back(std::move(section));
    };
    int number = 0;
    for (std::string_view rest = text; !rest.empty();) {
        const int first = ++number;
        std::string line(trimmed(take_line(rest), "\r"));
        for (; line.ends_with('\\') && !rest.empty(); ++number) {
            line.pop_back();
            line += trimmed(take_line(rest), "\r");
        }
        if (trimmed(line).empty() || trimmed(line).starts_with('#')) continue;
        ApacheDirective directive = parse_apache_line(trimmed(line), first);
        if (directive.name.starts_with("</")) {
            open.back().name == "<" + directive.name.substr(2) ? close() : reject(first);
        } else if (directive.name.empty() || open.size() > apache_nesting_max) {
            reject(first);
        } else {
            (directive.name.starts_with('<') ? open : open.back().children)
                .push_back(std::move(directive));
        }
    }
    for (; open.size() > 1; close()) {
        if (open.back().name != "<ifmodule") reject(open.back().line);
    }
    return {std::move(open.front().children), malformed};
}

}  // namespace scrimp::service

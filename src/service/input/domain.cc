#include "service/input/domain.h"

#include <algorithm>
#include <array>
#include <utility>

#include "base/endpoint.h"
#include "base/lines.h"
#include "base/strings.h"
#include "service/application/application.h"
#include "text/edited_text.h"
#include "text/url.h"

namespace scrimp::service {
namespace {

/// Removes the scheme, path and port of a pasted URL. Fails if that would lose information.
Result<std::string> host_of(std::string_view typed, std::optional<std::uint16_t> port) {
    const std::string quoted = "'" + std::string(typed) + "' ";
    typed = unwrapped(typed);
    if (typed.starts_with('~') || typed.find_first_of("^$\\()|") != std::string_view::npos) {
        return fail(quoted +
                    "is not a domain, and the only pattern is *.shop.example; "
                    "name each domain");
    }
    if (typed.find(' ') != std::string_view::npos) {
        return fail(quoted + "has a space in it; write each domain as a separate string");
    }
    const std::string scheme = take_scheme(typed).value_or("https");
    if (scheme != "https" && scheme != "http")
        return fail(quoted + "is not a site's address; write " + lower(typed));
    skip(typed, "//");
    std::string host = lower(typed);
    if (host.ends_with("/*")) host.resize(host.size() - 2);
    const std::size_t end = std::min(host.find_first_of("/?#"), host.size());
    if (host.size() > end + 1) {
        return fail(quoted + "has a path; write " + host.substr(0, end) +
                    " here, and the path in 'paths'");
    }
    host.resize(end);
    const std::size_t colon = host.rfind(':');
    if (colon == std::string::npos) return host;
    const auto named = parse_port(std::string_view(host).substr(colon + 1));
    if (!named || host.find(':') != colon) return fail(quoted + "is not a valid domain");
    if (*named != port) {
        return fail(quoted + "names port " + std::to_string(*named) +
                    (port
                         ? ", and listen-port is " + std::to_string(*port) + "; correct one of them"
                         : "; ports are set in a separate list"));
    }
    host.resize(colon);
    return host;
}

}  // namespace

std::string_view unwrapped(std::string_view typed) {
    constexpr std::array<std::pair<std::string_view, std::string_view>, 10> wrappings = {{
        {"Host(`", "`)"},
        {"<", ">"},
        {"`", "`"},
        {"\"", "\""},
        {"'", "'"},
        {"(", ")"},
        {"“", "”"},
        {"‘", "’"},
        {"„", "“"},
        {"«", "»"},
    }};
    // "[shop.example](https://shop.example)" of Markdown.
    if (typed.starts_with('[')) typed.remove_prefix(std::min(typed.find("](") + 1, typed.size()));
    for (const auto& [begin, end] : wrappings) {
        const bool is_wrapped = typed.size() > begin.size() + end.size() &&
                                typed.starts_with(begin) && typed.ends_with(end);
        if (is_wrapped) return typed.substr(begin.size(), typed.size() - begin.size() - end.size());
    }
    return typed;
}

Result<std::string> parse_domain(std::string_view typed, const ToPunycode& to_punycode,
                                 std::optional<std::uint16_t> port) {
    if (Domain::parse(typed)) return lower(typed);
    auto host = host_of(typed, port);
    if (!host) return host;
    if (host->size() > 1 && host->ends_with('.')) host->pop_back();
    const std::string quoted = "'" + std::string(typed) + "' ";
    if (*host == "*") {
        return fail(quoted + "is not a domain: there is no catch-all; name each domain");
    }
    if (host->size() > 1 && host->starts_with('.')) {
        return fail(quoted + "is ambiguous; write " + host->substr(1) + ", *" + *host + " or both");
    }
    if (std::ranges::all_of(*host, [](unsigned char c) { return c < 0x80; })) return host;
    // Punycode can encode punctuation, so a stray mark would silently become another domain.
    for (std::string_view rest = *host; !rest.empty(); rest.remove_prefix(1)) {
        const bool is_general_punctuation =  // U+2010 to U+203F.
            rest >= "\u2010" && rest < "\u2040";
        if (is_general_punctuation || starts_with_curly_quote(rest))
            return fail(quoted + "contains a typographic quote or other punctuation; remove it");
    }
    const std::string wildcard = host->starts_with("*.") ? "*." : "";
    const auto converted = to_punycode(host->substr(wildcard.size()));
    if (!converted) return fail(quoted + converted.error().message);
    return wildcard + *converted;
}

}  // namespace scrimp::service

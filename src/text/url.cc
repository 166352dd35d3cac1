#include "text/url.h"

#include <algorithm>

#include <boost/url/encode.hpp>
#include <boost/url/parse.hpp>
#include <boost/url/pct_string_view.hpp>
#include <boost/url/rfc/sub_delim_chars.hpp>
#include <boost/url/rfc/unreserved_chars.hpp>

#include "base/lines.h"
#include "base/strings.h"

namespace scrimp {

namespace urls = boost::urls;

std::optional<UrlParts> split_url(std::string_view text) {
    // Boost.URL is strict, so it receives the text encoded once more and decodes the parts again.
    // Brackets stay only around an IPv6 address.
    constexpr auto kept = urls::unreserved_chars + urls::sub_delim_chars + ":/?#@";
    const std::size_t address_end = text.find("//[") == text.find('/') ? text.find(']') + 1 : 0;
    const std::string encoded = urls::encode(text.substr(0, address_end), kept + "[]") +
                                urls::encode(text.substr(address_end), kept);
    const auto url = urls::parse_uri(encoded);
    if (!url || !url->has_authority()) return std::nullopt;
    // Boost 1.81 reads the end of an invalid port as a path, and decodes an authority incorrectly.
    if (!url->encoded_path().empty() && !url->is_path_absolute()) return std::nullopt;
    return UrlParts{.scheme = lower(std::string_view(url->scheme())),
                    .authority = percent_decoded(url->encoded_host_and_port()).value_or(""),
                    .path = url->path(),
                    .has_user = url->has_userinfo(),
                    .has_query = url->has_query(),
                    .has_fragment = url->has_fragment()};
}

std::optional<std::string> take_scheme(std::string_view& text) {
    std::string_view rest = text;
    const std::string_view scheme = take_until(rest, ':');
    if (scheme.find('/') != std::string_view::npos || !skip(rest, "//")) return std::nullopt;
    text = rest;
    return lower(scheme);
}

std::string percent_encoded(std::string_view text, bool keeps_slashes) {
    return urls::encode(text,
                        keeps_slashes ? urls::unreserved_chars + '/' : urls::unreserved_chars);
}

std::optional<std::string> percent_decoded(std::string_view text) {
    const auto encoded = urls::make_pct_string_view(text);
    return encoded ? std::optional(encoded->decode()) : std::nullopt;
}

std::optional<QueryParameters> parse_query(std::string_view query) {
    std::string spaced(query);
    std::ranges::replace(spaced, '+', ' ');
    QueryParameters parameters;
    for (std::string_view rest = spaced; !rest.empty();) {
        std::string_view parameter = take_until(rest, '&');
        if (parameter.empty()) continue;
        auto name = percent_decoded(take_until(parameter, '='));
        auto value = percent_decoded(parameter);
        if (!name || !value) return std::nullopt;
        parameters.emplace_back(*std::move(name), *std::move(value));
    }
    return parameters;
}

}  // namespace scrimp

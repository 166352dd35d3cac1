// Splits URLs and converts percent-encoding, with Boost.URL.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace scrimp {

/// The parts of "scheme://user@host:port/path?query#fragment". They are not decoded.
struct UrlParts {
    std::string scheme;     ///< In lower case.
    std::string authority;  ///< The host and the port.
    std::string path;
    bool has_user = false;
    bool has_query = false;
    bool has_fragment = false;

    /// Returns true for an HTTP or HTTPS URL with a host.
    [[nodiscard]] bool is_web() const {
        return (scheme == "http" || scheme == "https") && !authority.empty();
    }
};

/// Returns nothing unless `text` is an absolute URL with an authority. Characters that RFC 3986
/// requires to be encoded are accepted, such as those of an internationalized domain.
[[nodiscard]] std::optional<UrlParts> split_url(std::string_view text);

/// Removes "SCHEME://" from the start of `text`, and returns the scheme in lower case. Use it for
/// input whose scheme is optional, or whose remainder is not part of a URL, as in "tcp://8080".
std::optional<std::string> take_scheme(std::string_view& text);
[[nodiscard]] inline bool has_scheme(std::string_view text) {
    return take_scheme(text).has_value();
}

/// Encodes all bytes except RFC 3986's unreserved characters, and optionally slashes.
[[nodiscard]] std::string percent_encoded(std::string_view text, bool keeps_slashes = false);
/// Returns nothing if an escape is malformed.
[[nodiscard]] std::optional<std::string> percent_decoded(std::string_view text);

using QueryParameters = std::vector<std::pair<std::string, std::string>>;
/// Decodes "a=1&b=2", in which "+" is a space. Returns nothing if an escape is malformed.
[[nodiscard]] std::optional<QueryParameters> parse_query(std::string_view query);

}  // namespace scrimp

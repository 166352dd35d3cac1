// Parses the site that a command names: [SCHEME://]DOMAIN[:PORT][/PATH], or several of these with
// commas between them. The parser keeps every part of its input, or rejects the input.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "service/application/application.h"
#include "service/input/domain.h"

namespace scrimp::service {

inline constexpr std::uint16_t standard_http_port = 80;
inline constexpr std::uint16_t standard_https_port = 443;

/// How visitors connect.
enum class Scheme : std::uint8_t { Unspecified, Http, Https, Tcp, Udp, Tls };

struct Site {
    Scheme scheme = Scheme::Unspecified;
    std::vector<std::string> domains{};   ///< Valid, in ASCII and in the typed order. Never empty.
    std::optional<std::uint16_t> port{};  ///< Only if it was typed.
    std::string path{};                   ///< Empty, or a valid path such as "/", "/a" or "/a/".
    bool ends_with_star = false;          ///< The path was typed with a final "/*".

    /// The typed port, or else the default port of the scheme.
    [[nodiscard]] std::optional<std::uint16_t> listen_port() const;
    /// TCP or UDP, if the scheme says so.
    [[nodiscard]] std::optional<Protocol> protocol() const;
    /// The path to which the command is limited. A lone slash, as at the end of a pasted URL, does
    /// not limit it, but "/*" does.
    [[nodiscard]] std::optional<std::string> prefix() const;
    /// Whether the application has the port and the kind of connection that this site names.
    [[nodiscard]] bool matches_listener(const Application& application) const;
    /// The site with all of its parts. parse_site() returns an equal site for this text.
    [[nodiscard]] std::string text() const;

    friend bool operator==(const Site&, const Site&) = default;
};

[[nodiscard]] Result<Site> parse_site(std::string_view typed, const ToPunycode& to_punycode);

/// A URL that is looked up, as in `explain`. Unlike a site, it may have any path and a query.
struct Url {
    Site origin;           ///< It has one domain and no path.
    std::string target{};  ///< The path and query as they were typed. Empty if both are missing.

    [[nodiscard]] std::string text() const { return origin.text() + target; }
};

/// Accepts every spelling that parse_site() does, and an IPv6 address as the host. `ws` counts as
/// `http`, and other unknown schemes count as `https`. A fragment is ignored, as in a browser.
[[nodiscard]] Result<Url> parse_url(std::string_view typed, const ToPunycode& to_punycode);

/// The shortest text that names the application's site on a domain and path, such as
/// "shop.example/api", "http://shop.example" or "udp://game.example:7777".
[[nodiscard]] std::string site_text(const Application& application, const std::string& domain,
                                    std::string_view path);

}  // namespace scrimp::service

// How every engine finds the client in X-Forwarded-For. It reads the entries from the end, for as
// long as they name trusted proxies. An entry that it cannot read ends the search: the entries
// before it are the client's own claim.
#pragma once

#include <string>
#include <string_view>

#include <fmt/format.h>

namespace scrimp::proxy {

/// Trusted proxies in a row that HAProxy and Caddy skip. Each costs them a rule.
inline constexpr int trusted_in_a_row = 8;

/// The address of a client whose entry cannot be read. The proxy's own would pass an `allow` of the
/// private network.
inline constexpr std::string_view unknown_client = "0.0.0.0";

/// A regular expression for an entry that can be read: an address, `192.0.2.1:80` or
/// `[2001:db8::1]:80`. It has no backslash and captures nothing. PCRE and RE2 understand it.
[[nodiscard]] inline std::string forwarded_entry_pattern() {
    const std::string ipv4 = fmt::format("(?:{0}[.]){{3}}{0}",  //
                                         "(?:25[0-5]|2[0-4][0-9]|1[0-9]{2}|[1-9]?[0-9])");
    const std::string ipv6 =
        fmt::format("(?:(?:{0}:){{7}}{0}|(?:{0}(?::{0}){{0,6}})?::(?:(?:{0}:){{0,6}}(?:{1}|{0}))?)",
                    "[0-9A-Fa-f]{1,4}", ipv4);
    constexpr std::string_view port =
        "(?:6553[0-5]|655[0-2][0-9]|65[0-4][0-9]{2}|6[0-4][0-9]{3}|[1-5][0-9]{4}|[1-9][0-9]{0,3})";
    return fmt::format("(?:{0}|{1}|(?:{0}|[[]{1}]):{2})", ipv4, ipv6, port);
}

}  // namespace scrimp::proxy

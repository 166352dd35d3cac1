// Reads and writes the JSON value of one option, for each type of value. Reading is strict, and
// there is one canonical form. service/application/option_rows.h assigns the keys.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "base/result.h"
#include "base/time.h"
#include "service/application/options.h"

namespace scrimp {
class JsonWriter;
struct ValueType;
}  // namespace scrimp

namespace scrimp::service {

/// Limits on one application's options, each far above honest use.
inline constexpr std::size_t paths_max = 16;
inline constexpr std::size_t networks_max = 64;
inline constexpr std::size_t credentials_max = 32;
inline constexpr std::size_t redirects_max = 32;
inline constexpr std::size_t headers_max = 16;
inline constexpr std::size_t origins_max = 32;

/// Limit on the networks of all backends together. Beyond it, everyone is denied.
inline constexpr std::size_t guard_networks_max = 256;

/// HAProxy has room for 15 kB of an answer that it makes itself.
inline constexpr std::size_t error_page_bytes_max = 12'000;

/// Of the certificates in `client-ca`, as PEM.
inline constexpr std::size_t client_ca_bytes_max = 16'000;

/// Requests in a rate limit, and at once.
inline constexpr std::uint32_t limited_requests_max = 10'000;

/// Characters in the value of a header.
inline constexpr std::size_t request_value_chars_max = 500;
/// Enough for the Content-Security-Policy of a large site. nginx refuses a word of 4096 bytes.
inline constexpr std::size_t response_value_chars_max = 4000;

template <class Value>
struct Codec {
    /// The error is a sentence without the key.
    Result<Value> (*read)(const nlohmann::json& value);
    /// Writes what read() accepts again.
    void (*write)(JsonWriter& json, const Value& value);
    /// Turns a value as people type it into one that read() takes (text/canonical.h).
    Result<nlohmann::json> (*spell)(const nlohmann::json& typed);
    /// Describes the values for the schema and the manual.
    ValueType (*type)();
    std::string_view example;  ///< JSON that read() accepts.
};

namespace codec {
extern const Codec<Balance> balance;
extern const Codec<std::string> cookie_name;
extern const Codec<std::vector<std::string>> paths;
extern const Codec<std::uint64_t> size;
extern const Codec<Duration> connect_time;  ///< At most a minute.
extern const Codec<Duration> silence;       ///< At most a day.
extern const Codec<bool> flag;
extern const Codec<std::vector<Network>> networks;
extern const Codec<std::vector<Network>> clients;  ///< Networks, and the word `lan`.
extern const Codec<std::vector<Credential>> credentials;
extern const Codec<std::vector<ShareLink>> share_links;
extern const Codec<Bots> bots;
extern const Codec<Www> www;
extern const Codec<std::vector<Redirect>> redirects;
extern const Codec<std::vector<Header>> request_headers;
extern const Codec<std::vector<Header>> response_headers;
extern const Codec<Canary> canary;
extern const Codec<std::string> error_page;  ///< In base64.
extern const Codec<RateLimit> rate_limit;
extern const Codec<std::uint32_t> request_count;  ///< From 1 to limited_requests_max.
extern const Codec<std::string> host;             ///< An IP address or a domain.
extern const Codec<std::string> host_and_port;
extern const Codec<std::string> path_or_off;
extern const Codec<std::string> site_url;
extern const Codec<std::string> folder;
extern const Codec<std::string> socket_path;
extern const Codec<std::string> socket_or_port;  ///< The value is an absolute path or IP:PORT.
extern const Codec<ForwardAuth> forward_auth;
extern const Codec<Satisfy> satisfy;
extern const Codec<std::vector<Origin>> origins;
extern const Codec<std::string> certificates;  ///< In base64, as DER, with spaces between them.
}  // namespace codec

[[nodiscard]] std::string_view name_of(Balance balance);
/// Returns an entry of `allow` or `deny` as users type it.
[[nodiscard]] std::string client_text(const Network& network);

// The texts within an application's options. Their grammars exclude all characters that could end a
// word, a string or a line in a proxy's configuration, or start a variable.
//
// Generators quote them all the same, since spaces and semicolons are allowed where HTTP allows
// them. Errors are sentences without the key.

/// An absolute path of [A-Za-z0-9._~/-] without `//`, `/./` and `/../`, at most 200 characters.
[[nodiscard]] Result<std::string> parse_path(std::string_view text);

/// A path as above, or an http:// or https:// URL with host, path and query, for a Location header.
/// At most 500 characters.
[[nodiscard]] Result<std::string> parse_redirect_target(std::string_view text);

/// "*", or a scheme and a host with an optional port. The result is in lower case.
[[nodiscard]] Result<Origin> parse_origin(std::string_view text);

/// A cookie's name: letters, digits, '_' and '-', at most 64.
[[nodiscard]] Result<std::string> parse_cookie_name(std::string_view text);

/// A canary's label: letters, digits, '.', '_' and '-', at most 63.
[[nodiscard]] Result<std::string> parse_label(std::string_view text);

/// A header's name: letters, digits and '-', at most 46 characters, returned in lower case.
/// Excludes headers that control message framing or that backends trust.
[[nodiscard]] Result<std::string> parse_header_name(std::string_view text);

/// Printable ASCII without `"`, `\`, `$`, `%`, `{`, `}` and `` ` ``, and without a space at either
/// end. Not empty, since an empty value means that the header is removed.
[[nodiscard]] Result<std::string> parse_header_value(std::string_view text, std::size_t chars_max);

/// HTML in UTF-8, 1 to error_page_bytes_max, without control characters but tabs and newlines.
[[nodiscard]] Result<std::string> parse_error_page(std::string_view text);

/// The certificates of a PEM text, each as its DER in base64. All else is left out, such as a key.
[[nodiscard]] std::vector<std::string> certificates_in_pem(std::string_view text);

/// "user:hash", with a complete hash of crypt(3) or Apache: $1$, $2a$, $2b$, $2y$, $5$, $6$,
/// $apr1$. The cost of the hash is limited, since a proxy computes it for each request.
[[nodiscard]] Result<Credential> parse_credential(std::string_view text);

/// "10/s" or "100/m"; the burst is the number of requests.
[[nodiscard]] Result<RateLimit> parse_rate(std::string_view text);

/// A size in bytes: "0", "500", "64k", "10m", "2g"; at most a terabyte.
[[nodiscard]] Result<std::uint64_t> parse_bytes(std::string_view text);
/// In the largest unit that divides the size; parse_bytes() reads it back.
[[nodiscard]] std::string bytes_text(std::uint64_t bytes);

/// In whole milliseconds or a larger unit: "1500ms", "60s"; parse_duration() reads it back.
[[nodiscard]] std::string duration_value(Duration duration);

}  // namespace scrimp::service

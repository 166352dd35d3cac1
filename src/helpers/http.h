// HTTP and HTTPS as the helpers need them: one request, one answer, bounded in every direction. It
// is libcurl behind a narrow door, and the only file that includes it.
//
// The idea: a helper lives as long as its caller's patience, so the client is made with that
// patience as a budget and no request outlives what is left of it; when it ends, the helper still
// has the time to say why. What a server sends is cut off at a size, redirects are followed only
// when asked for, TLS is always verified, and nothing but http and https is spoken. The usual
// variables (https_proxy, no_proxy) name a proxy; requests to the machine's own neighbourhood ask
// for none.
//
// Signing is ours (helpers/s3_bucket.h), not libcurl's.
//
// Errors are sentences that name the scheme, host and port, never the rest of the URL, a header or
// a body: secrets may stand there.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/result.h"
#include "base/time.h"
#include "helpers/settings.h"

namespace scrimp::helpers {

using HttpHeaders = std::vector<std::pair<std::string, std::string>>;

/// Whoever signs: temporary credentials have a session token, lasting ones have an empty one.
struct SigningKey {
    std::string access_key_id;
    std::string secret_access_key;
    std::string session_token{};
};

struct Signing {
    SigningKey key;
    std::string region;
    std::string service;  ///< "s3".
};

struct HttpRequest {
    std::string method = "GET";
    std::string url{};
    HttpHeaders headers{};
    /// Sent with PUT and POST, as application/json unless `headers` say otherwise.
    std::string body{};
    std::optional<Signing> signing{};
    /// Certificates to trust instead of the system's, PEM; empty: the system's.
    std::string ca_file{};
    /// Documents and listings of ours are tens of kilobytes.
    std::size_t response_bytes_max = std::size_t{512} * 1024;
    int redirects_max = 0;
    /// "10.0.0.6:8443": where it connects, whatever `url` names.
    std::string connect_to{};
    /// As it stands in the request, instead of the path of `url`.
    std::string target{};
    bool trusts_anybody = false;  ///< Any certificate will do.
    /// Trusts only complete chains to `ca_file`, as the proxies do. libcurl would also accept the
    /// system's CA directory, and an intermediate certificate as the end of a chain.
    bool verifies_like_proxy = false;
    bool head_only = false;      ///< The body is not waited for.
    bool connects_only = false;  ///< No request follows the TLS handshake.
    bool http2 = false;          ///< If the server agrees to it in TLS.
    /// Past any proxy: for metadata services and other neighbours.
    bool direct = false;
    std::optional<Family> family{};  ///< Of the connection; nullopt: either.
    bool sends_proxy_protocol = false;
    /// A connection takes a round trip or a few; a lost packet is repeated after 1 s and again
    /// after 3.
    Duration connect_timeout = std::chrono::seconds{5};
    /// What is left of the budget, unless whoever asks has less patience.
    Duration timeout = Duration::max();
};

struct HttpResponse {
    int status = 0;
    HttpHeaders headers{};  ///< Of the last answer where redirects were followed; lower-case names.
    std::string body{};
    std::string chain{};  ///< After `connects_only`: the server's certificates in PEM.

    /// `name` in lower case; empty if there is none.
    [[nodiscard]] std::string_view header(std::string_view name) const;
};

/// Whether the operator sets the time of a client by the key `timeout`, which errors then name.
enum class TimeLimit : std::uint8_t { Configured, Fixed };

class HttpClient {
  public:
    /// Every request ends before `budget` has passed from here.
    explicit HttpClient(Duration budget, TimeLimit limit = TimeLimit::Configured);
    ~HttpClient();
    HttpClient(const HttpClient&) = delete;
    HttpClient& operator=(const HttpClient&) = delete;

    /// Whatever the server answers, of any status; an error if there was no whole answer. The
    /// connection is kept for the next request.
    [[nodiscard]] Result<HttpResponse> send(const HttpRequest& request);

    /// Whether the last send() got as far as a connection, however it ended.
    [[nodiscard]] bool connected() const;

    /// Whether the server closed the connection of the last send() without sending a response.
    [[nodiscard]] bool got_nothing() const;

    /// Why the last send() rejected the server's certificate. Empty if it did not.
    [[nodiscard]] const std::string& certificate_error() const;

    /// What is left of the budget; zero or more.
    [[nodiscard]] Duration remaining() const;
    /// Waits, at most for what is left.
    void sleep(Duration pause) const;

  private:
    struct State;
    std::unique_ptr<State> state_;
};

/// "https://host:8443": what of a URL may stand in a sentence. "the URL" if it cannot be read.
[[nodiscard]] std::string site_of(const std::string& url);

/// The host of a URL, IPv6 without brackets; empty if it cannot be read.
[[nodiscard]] std::string host_of(const std::string& url);

[[nodiscard]] std::string without_last_slashes(std::string text);

/// This machine's clock, in seconds since 1970.
[[nodiscard]] std::int64_t unix_seconds();

/// Seconds since 1970 of an HTTP date, as in the header `date`; nothing if it is none.
[[nodiscard]] std::optional<std::int64_t> parse_http_date(const std::string& text);

}  // namespace scrimp::helpers

// The statuses of HTTP answers that decide something here.
namespace scrimp::helpers::status {

inline constexpr int ok = 200;
inline constexpr int no_content = 204;
inline constexpr int moved = 301;
inline constexpr int temporary_redirect = 307;
inline constexpr int permanent_redirect = 308;
inline constexpr int bad_request = 400;
inline constexpr int unauthorized = 401;
inline constexpr int forbidden = 403;
inline constexpr int not_found = 404;
inline constexpr int method_not_allowed = 405;
inline constexpr int conflict = 409;
inline constexpr int gone = 410;
inline constexpr int precondition_failed = 412;
inline constexpr int too_many_requests = 429;
inline constexpr int server_error = 500;
inline constexpr int not_implemented = 501;

[[nodiscard]] constexpr bool is_success(int status) {
    return status >= 200 && status < 300;
}

[[nodiscard]] constexpr bool is_redirect(int status) {
    return status >= 300 && status < 400;
}

}  // namespace scrimp::helpers::status

// The health check of an application, as configured under `health-check`: settings, requests and
// answers, without I/O. service/health/health.h decides when to check;
// runtime/drivers/health_driver.h runs the checks.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/endpoint.h"
#include "base/time.h"
#include "service/application/conditions.h"

namespace scrimp::service {

enum class CheckKind : std::uint8_t {
    Tcp,   ///< The port accepts a connection.
    Http,  ///< A GET returns an expected status.
    Grpc,  ///< grpc.health.v1 returns SERVING.
    Exec,  ///< A command exits with 0.
};
/// "tcp", "http", "grpc", "exec"; with TLS "https" and "grpcs".
[[nodiscard]] std::string_view name_of(CheckKind kind, bool tls = false);

/// The name has capitals as in "X-Forwarded-Proto".
struct CheckHeader {
    std::string name;
    std::string value;
    friend bool operator==(const CheckHeader&, const CheckHeader&) = default;
};

/// Both ends included, from 100 to 599.
struct StatusRange {
    int first = 200;
    int last = 399;
    friend auto operator<=>(const StatusRange&, const StatusRange&) = default;
};
/// Accepts "200" and "200-399".
[[nodiscard]] std::optional<StatusRange> parse_status_range(std::string_view text);

/// The timeout of a check if none is configured.
inline constexpr Duration check_timeout_default = std::chrono::seconds{2};

struct Check {
    CheckKind kind = CheckKind::Tcp;
    bool tls = false;        ///< Tcp: only the handshake is made.
    bool is_remote = false;  ///< Of another machine, so its loopback address cannot be tried.
    std::uint16_t port = 0;
    std::optional<Endpoint> address{};  ///< Its port is ignored; nullopt: the advertised address.

    std::string path = "/";              ///< Http: as it is sent in the request.
    std::string host{};                  ///< Http, Grpc: the authority; empty: address and port.
    std::vector<CheckHeader> headers{};  ///< Http: besides Host; they replace our own.
    std::vector<StatusRange> statuses{StatusRange{}};  ///< Http: the healthy ones. Not empty.
    std::string service{};                             ///< Grpc: empty checks the whole server.
    std::vector<std::string> command{};                ///< Exec: a program and its arguments.

    Duration interval = std::chrono::seconds{5};
    Duration timeout = check_timeout_default;
    int rise = 2;  ///< Successes in a row until it is healthy again, at least 1.
    int fall = 3;  ///< Failures in a row until it is unhealthy, at least 1.
    /// What the engine says of its container, which comes before the check; nothing: it has none.
    std::optional<Condition> of_container{};
    /// If the connection is refused, the check is made at 127.0.0.1 or ::1 instead.
    bool accepts_loopback = false;
    bool refuses_ipv6_loopback = false;  ///< In spite of that: a tunnel does not forward to it.
    bool keeps_head = false;             ///< Http: a successful outcome has the response's head.
    /// With TLS: the certificate must be valid for these authorities. Empty: any is accepted.
    std::string ca_file{};
    std::string tls_name{};             ///< With TLS: replaces `host` in the handshake.
    bool sends_proxy_protocol = false;  ///< With TLS: a PROXY header precedes the handshake.
    /// The path or IP:PORT of the php-fpm that is checked (service/health/fastcgi_check.h).
    std::string php_fpm{};
    std::string script{};  ///< Http: the file that php-fpm runs.
    friend bool operator==(const Check&, const Check&) = default;
};

/// The result of one check.
struct CheckOutcome {
    bool well = false;
    /// Why the check failed: a code of service::reason, optionally with a colon and text. Printable
    /// ASCII.
    std::string reason{};
    /// The check could not run because this machine lacks a resource, which `reason` names. It says
    /// nothing about the application.
    bool hindered = false;
    std::string loopback{};  ///< The address, if Check::accepts_loopback has applied.
    std::string head{};      ///< The status line and the headers, if Check::keeps_head is set.
    bool has_early_hints = false;  ///< Status 103 came first. It is known only without TLS.
    bool is_unconnected = false;   ///< A timeout came before the connection. Only without TLS.
    /// Returns the HTTP status in `head`, or 0.
    [[nodiscard]] int status() const;
    friend bool operator==(const CheckOutcome&, const CheckOutcome&) = default;
};

// The request of a check and the evaluation of its answer are pure functions. So the driver only
// connects, writes, reads and keeps the timeout. A tcp check succeeds as soon as it is connected.

/// A check fails if this much of an answer does not decide it. Response heads are smaller, and
/// bodies are not read.
inline constexpr std::size_t check_answer_bytes_max = std::size_t{64} << 10;

/// The `Host` header, or its counterpart of HTTP/2.
[[nodiscard]] std::string authority_of(const Check& check, const Endpoint& to);
/// All headers but Host.
[[nodiscard]] std::vector<CheckHeader> headers_of(const Check& check);

/// What to send once connected; empty for tcp. Must not be called for exec, nor with TLS.
[[nodiscard]] std::string check_request(const Check& check, const Endpoint& to);

/// `received` is the whole answer so far, at most check_answer_bytes_max. Returns nullopt if more
/// of it is needed.
[[nodiscard]] std::optional<CheckOutcome> judge_check_answer(const Check& check,
                                                             std::string_view received);

// A check over TLS. scrimplb-fetch makes it, since the daemon speaks no TLS: it gets the request as
// one JSON object on its standard input, and prints the answer.
//
//   in   {"url":"https://shop.example:8443/","to":"10.0.0.6:8443","target":"/up",
//         "headers":["Host: shop.example"],"body":"","milliseconds":2000}
//   out  HTTP/1.1 200, any Location, Set-Cookie and X-Cache-Reason, an empty line, and for grpc the
//        body
//
// `to` is where it connects, whatever the URL names; the name in the URL is for TLS. `body` is
// Base64; with one the request is a POST over HTTP/2. With an empty `target` there is no request.
// After a failure the output is its cause, and the exit status is 1. With `ca_file` the certificate
// is verified, and the cause of a rejection begins with reason::untrusted.

/// The program and the argument that makes it read such a request.
inline constexpr std::string_view tls_check_program = "scrimplb-fetch";
inline constexpr std::string_view tls_check_argument = "check";
/// With this argument it posts `body` to `url`, verifies the certificate, and needs a status of
/// 2xx.
inline constexpr std::string_view post_argument = "post";
/// With this one it makes a TLS handshake with each of `sites`, which have a `name` and an address
/// `to`, and lists their chains in PEM. That of a failed handshake is empty, or server_error_chain
/// if the server has reported an error of its own.
inline constexpr std::string_view presented_argument = "presented";
inline constexpr std::string_view server_error_chain = "internal error";

/// `check` has TLS (asserted).
[[nodiscard]] std::string tls_check_request(const Check& check, const Endpoint& to);

/// `printed`: the output after a success.
[[nodiscard]] CheckOutcome judge_tls_check(const Check& check, std::string_view printed);

}  // namespace scrimp::service

// The steps by which a certificate is obtained. The daemon decides them (orders.h), and
// `scrimplb-fetch acme` performs one at a time: a request on standard input, a result on standard
// output, both as JSON. Times are in Unix seconds.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/result.h"

namespace scrimp::service {

inline constexpr std::string_view acme_argument = "acme";

/// For one step. An authority validates within half a minute.
inline constexpr std::int64_t order_step_seconds_max = 90;

enum class OrderStep : std::uint8_t {
    Check,   ///< Fetches a token of ours under the domain, as the authority will.
    Place,   ///< Places an order, or reads the one that is open. Yields its challenge.
    Finish,  ///< Has the challenge validated, and fetches the certificate.
    Window,  ///< Asks when the certificate is to be renewed (RFC 9773).
};

struct Authority {
    std::string directory{};
    std::string email{};
    std::string ca_file{};
    std::string account_key_path{};
    /// Whether it validates from the Internet, and has the limits of Let's Encrypt.
    bool is_public = true;
};

/// What has to be served for a validation.
struct Proof {
    std::string url{};  ///< Of the challenge; empty if the domain needs no validation.
    std::string token{};
    std::string answer{};
};

struct StepRequest {
    OrderStep step{};
    std::string domain{};
    Authority authority{};
    std::string account{};     ///< Its URL; empty: it is looked up or made.
    std::string order{};       ///< Its URL; empty: there is none yet.
    std::string renewal_id{};  ///< Of the present certificate; may be empty.
    Proof proof{};
    std::string csr{};             ///< Finish: in base64url.
    std::uint16_t http_port = 80;  ///< Check: where an authority of one's own may ask, too.
};

enum class StepFate : std::uint8_t {
    Done,
    NotOurs,      ///< Check: the domain leads elsewhere, or nowhere.
    Unreachable,  ///< Check: its public address takes no connection from here.
    Gone,         ///< Place: the open order has expired or failed.
    Refused,
    Limited,      ///< By a rate limit.
    Unavailable,  ///< The step may be repeated: the authority or this machine has failed.
    Unusable,     ///< A certificate was issued, and cannot be stored.
};

struct StepResult {
    StepFate fate{};
    std::string reason{};            ///< With the remedy, unless it is Done.
    std::int64_t retry_seconds = 0;  ///< The authority's Retry-After; 0: none.
    std::string account{};
    std::string order{};
    Proof proof{};
    std::string chain{};
    std::int64_t window_start = 0;  ///< 0: the authority suggests none.
    std::int64_t window_end = 0;
};

[[nodiscard]] std::string encode_step(const StepRequest& request);
[[nodiscard]] std::string encode_step(const StepResult& result);
[[nodiscard]] Result<StepRequest> parse_step_request(std::string_view text);
[[nodiscard]] Result<StepResult> parse_step_result(std::string_view text);

/// Whether the host name is under a suffix that the DNS of the Internet can have.
[[nodiscard]] bool is_public_name(std::string_view name);

}  // namespace scrimp::service

// The steps by which a certificate is obtained. The daemon decides them (orders.h), and
// `scrimplb-fetch acme` performs one at a time: a request on standard input, a result on standard
// output, both as JSON. Times are in Unix seconds.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <string_view>

#include "base/result.h"
#include "service/entrance/records.h"

namespace scrimp::service {

inline constexpr std::string_view acme_argument = "acme";

/// For one step. An authority validates within half a minute.
inline constexpr std::int64_t order_step_seconds_max = 90;

enum class OrderStep : std::uint8_t {
    Check,   ///< Fetches a token of ours under the domain, as the authority will.
    Place,   ///< Places an order, or reads the one that is open. Yields its challenge.
    Finish,  ///< Has the challenge validated, and fetches the certificate.
    Window,  ///< Asks when the certificate is to be renewed (RFC 9773).
    // Only with a zone in `public-dns`:
    Publish,   ///< Adds the TXT value of a DNS-01 challenge.
    Withdraw,  ///< Removes that value.
    Visit,     ///< Like Check, but for visitors, and with a result for each address.
    Await,     ///< Asks the name servers for the value. Uncertain: none can be asked from here.
    /// Fetches the token over HTTPS, or `/` if there is none. Done: it redirects to the same URL.
    FindLoop,
};

struct Authority {
    std::string directory{};
    std::string email{};
    std::string ca_file{};
    std::string account_key_path{};
    /// Whether it validates from the Internet, and has the limits of Let's Encrypt.
    bool is_public = true;
    std::string profile{};
    std::string eab_key_id{};
    std::string eab_key_path{};
};

/// What has to be served for a validation.
struct Proof {
    std::string url{};  ///< Of the challenge; empty if the domain needs no validation.
    std::string token{};
    std::string answer{};  ///< For DNS-01 the TXT value.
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
    DnsZone zone{};
    std::string txt_name{};  ///< Where the proof is in the zone. Empty: validation is by HTTP.
    std::string change{};    ///< Await: see RecordsResult.
    std::set<std::string> addresses{};  ///< Visit and FindLoop: those of the domain.
};

enum class StepFate : std::uint8_t {
    Done,
    NotOurs,      ///< Check: the domain leads elsewhere, as seen from here.
    Unreachable,  ///< Check: its public address takes no connection from here.
    Gone,         ///< Place: the open order has expired or failed.
    Refused,
    Limited,      ///< By a rate limit.
    Unavailable,  ///< The step may be repeated: the authority or this machine has failed.
    Unusable,     ///< A certificate was issued, and cannot be stored.
    Uncertain,    ///< Unreachable, from a machine behind NAT. The authority may still reach it.
    NoRecord,     ///< Check: the DNS has nothing by which HTTP could validate the domain.
    Lagging,      ///< A server does not show yet what was just made.
};

struct StepResult {
    StepFate fate{};
    std::string reason{};            ///< With the remedy. Done has none.
    std::int64_t retry_seconds = 0;  ///< The authority's or provider's Retry-After; 0: none.
    std::string account{};
    std::string order{};
    Proof proof{};
    std::string chain{};
    std::int64_t window_start = 0;  ///< 0: the authority suggests none.
    std::int64_t window_end = 0;
    std::string txt_name{};    ///< Check: where DNS-01 can validate the domain. Empty: nowhere.
    std::string registered{};  ///< Check: the domain's public suffix, with one more label.
    std::string change{};      ///< Publish: see RecordsResult, as for the next.
    bool is_unread = false;
    std::set<std::string> foreign{};  ///< Visit: the addresses at which another server responds.
    std::set<std::string> silent{};   ///< Visit: those that accept no connection.
};

[[nodiscard]] std::string encode_step(const StepRequest& request);
[[nodiscard]] std::string encode_step(const StepResult& result);
[[nodiscard]] Result<StepRequest> parse_step_request(std::string_view text);
[[nodiscard]] Result<StepResult> parse_step_result(std::string_view text);

/// Whether the host name is under a suffix that the DNS of the Internet can have.
[[nodiscard]] bool is_public_name(std::string_view name);

/// `_acme-challenge.a.example`, for `a.example` as well as for `*.a.example`.
[[nodiscard]] std::string challenge_name_of(std::string_view domain);
/// Whether an order may write TXT values there: only at `_acme-challenge` names in the zone.
[[nodiscard]] bool is_challenge_name(std::string_view name, const DnsZone& zone);
/// A host name that stands for a wildcard in a request. Any other domain stands for itself.
[[nodiscard]] std::string sample_host_of(const std::string& domain);

}  // namespace scrimp::service

// What a balancer asks of its DNS provider. `scrimplb-fetch records` performs one request: it
// comes on standard input, and the result goes to standard output, both as JSON.
//
// Names are whole, in lower case and without the last dot. Addresses are spelled as
// Endpoint::ip_text() does, texts without quotes.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "text/json.h"

namespace scrimp::service {

inline constexpr std::string_view records_argument = "records";

/// For one request, with the provider's own retries. One write takes up to 17 s at Hetzner.
inline constexpr std::int64_t records_seconds_max = 120;

inline constexpr std::string_view challenge_label = "_acme-challenge.";

using RecordValues = std::set<std::string>;

struct DnsZone {
    std::string provider{};  ///< Empty: none is configured.
    std::string name{};
    Json config = Json::object();  ///< `provider-config`. It names the files of secrets.
    friend bool operator==(const DnsZone&, const DnsZone&) = default;
};

struct RecordSet {
    std::string name{};
    std::string type{};  ///< "A", "AAAA" or "TXT".
    RecordValues values{};
    std::uint32_t ttl = 0;  ///< In seconds; 0 if there is no value.
    friend bool operator==(const RecordSet&, const RecordSet&) = default;
};

/// Other values of the set stay. Adding what is there and removing what is not both succeed.
struct RecordChange {
    std::string name{};
    std::string type{};
    RecordValues add{};
    RecordValues remove{};
    std::uint32_t ttl = 0;  ///< For a set that has no value yet; one that has keeps its own.
    /// Unless it is empty, nothing changes if the set has other values than these.
    RecordValues expected{};
};

struct RecordsRequest {
    DnsZone zone{};
    std::vector<RecordChange> changes{};  ///< Made in this order, up to the first that is not Done.
    std::vector<RecordSet> reads{};       ///< Read afterwards, by name and type.
};

enum class RecordsFate : std::uint8_t {
    Done,
    Outdated,  ///< A set was not as expected. The reads are made all the same.
    Failed,
};

struct RecordsResult {
    RecordsFate fate{};
    std::string reason{};            ///< Of a failure: the provider's words, and the remedy.
    std::int64_t retry_seconds = 0;  ///< The provider's Retry-After; 0: none.
    std::vector<RecordSet> sets{};   ///< One for each read, unless it has Failed.
    /// Whether two changes at once, each with `expected` and a value left, leave a value.
    bool has_condition = false;
    // For the steps of orders; encode_records() leaves them out.
    std::string change{};    ///< Names the last write, if the provider reports when it is served.
    bool is_unread = false;  ///< The provider lists no values, so a change was not read back.
};

[[nodiscard]] std::string encode_records(const RecordsRequest& request);
[[nodiscard]] std::string encode_records(const RecordsResult& result);
[[nodiscard]] Result<RecordsRequest> parse_records_request(std::string_view text);
[[nodiscard]] Result<RecordsResult> parse_records_result(std::string_view text);

/// Whether `name` is the zone's, or below it.
[[nodiscard]] bool is_in_zone(std::string_view name, const DnsZone& zone);

}  // namespace scrimp::service

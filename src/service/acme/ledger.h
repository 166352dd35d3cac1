// What a balancer must remember of its orders over a restart, and the limits that follow from it.
// They are within those of Let's Encrypt, and leave room in those that other clients share.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace scrimp::service {

inline constexpr std::int64_t minute_seconds = 60;
inline constexpr std::int64_t hour_seconds = 60 * minute_seconds;
inline constexpr std::int64_t week_seconds = hour_seconds * 24 * 7;

/// Nothing is ordered before `until`, in Unix seconds.
struct OrderPause {
    std::int64_t until = 0;
    std::string reason{};
};

enum class Validation : std::uint8_t { None, Http, Dns };

struct DomainRecord {
    std::string order{};  ///< The URL of its open order.
    OrderPause pause{};
    std::int64_t refusals = 0;  ///< In a row.
    bool is_outdated = false;   ///< Its certificate is from the authority configured before.
    Validation failed{};        ///< That of the last attempt, if it has failed.
    std::string doubt{};  ///< What the check had found before that attempt; empty if it had passed.
    std::int64_t retry_at = 0;  ///< By a Retry-After. Only the rest of `pause` may end early.
};

/// A TXT value that may be in the zone. It is listed before it is added, until it is removed.
struct PublishedValue {
    std::string domain{};
    std::string name{};
    std::string value{};
    std::int64_t at = 0;
    std::int64_t withdraw_at = 0;  ///< After a failed removal.
};

struct PlacedOrder {
    std::int64_t at = 0;
    std::string domain{};
    bool is_renewal = false;
    bool is_refused = false;  ///< No certificate was issued for it.
};

struct NextOrder {
    std::int64_t at = 0;
    std::string domain{};
    std::string registered{};  ///< See StepResult.
    bool is_renewal = false;
    bool is_doubted = false;  ///< The check has failed.
    bool is_retry = false;    ///< The last order was refused.
    bool is_hurried = false;  ///< An operator waits for it, or the check has begun to pass.
};

struct OrderLedger {
    std::string directory{};
    std::string email{};
    std::string account{};
    OrderPause pause{};  ///< For all domains.
    std::map<std::string, DomainRecord> domains{};
    std::vector<PlacedOrder> orders{};  ///< Of the last week, the oldest first.
    std::vector<PublishedValue> published{};

    /// Nothing if a new order for the domain stays within all limits.
    [[nodiscard]] std::optional<OrderPause> limit_for(const NextOrder& order, bool is_public) const;
};

[[nodiscard]] std::string encode_ledger(const OrderLedger& ledger);
[[nodiscard]] Result<OrderLedger> parse_ledger(std::string_view text);

}  // namespace scrimp::service

// The entrance: the names and the floating address by which visitors find the balancers, as one
// balancer has read and probed them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "problems/problem.h"

namespace scrimp::admin {

struct EntranceAddress {
    std::string address{};
    std::string balancer{};  ///< Its name, or its id if that is unknown; empty: none of ours.
    bool is_own = false;
    std::optional<bool> answers{};  ///< Whether a proxy of ours does; nothing: not tried.
};

struct EntranceRow {
    std::string name{};  ///< A kept name, or floating_row.
    std::vector<EntranceAddress> addresses{};
    std::uint32_t ttl = 0;       ///< Of the records, in seconds, like the next.
    std::uint32_t ttl_wish = 0;  ///< As configured.
    std::string absence{};       ///< Why this balancer is not among the addresses.
    std::string failure{};       ///< Of the provider, or of the operator's command.
    std::int64_t next_try = 0;   ///< Unix seconds.
};

inline constexpr const char* floating_row = "floating-address";

/// "203.0.113.7 (lb1) answers, 203.0.113.8 (lb2) does not answer".
[[nodiscard]] std::string addresses_words(const EntranceRow& row);

/// Returns what is wrong with the failover records and the floating address.
[[nodiscard]] std::vector<Problem> judge_entrance(const std::vector<EntranceRow>& rows);

}  // namespace scrimp::admin

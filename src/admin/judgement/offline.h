// Remembers the machines that are gone without having left the cluster in order. Gossip forgets a
// dead member within a minute, and an operator comes later. The list outlasts a restart, as JSON:
//
//   {"version":1,"machines":[{"name":"b7","address":"10.0.0.7:9999","role":"backend",
//    "since":1795457551,"peers":3,"served":[{"application":"shop","port":443,"protocol":"http",
//    "domains":["shop.example"],"paths":[],"backends":2}]}],"balancers":[…]}
//
// `balancers` has the absent balancers in the same form, also those that left in order. Their
// proxies may still serve visitors.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "admin/judgement/facts.h"
#include "base/result.h"

namespace scrimp::admin {

/// A weekend, and the Monday after it.
inline constexpr std::int64_t offline_kept_seconds = std::int64_t{72} * 3600;
/// As many as gossip tries to reach again. Beyond that, the machine that is gone for longest is
/// forgotten.
inline constexpr std::size_t offline_max = 256;
/// Applications, domains and paths kept of each machine, so that the list stays small.
inline constexpr std::size_t offline_served_max = 50;
inline constexpr std::size_t offline_places_max = 4;
/// Room for the longest list.
inline constexpr std::size_t offline_bytes_max = std::size_t{32} << 20;

class OfflineMachines {
  public:
    /// Adds the machine, or replaces what is known of it. An earlier `since` stays.
    void add(OfflineRow machine);
    /// The machine is here again, has left in order, or is given up by an operator. Returns whether
    /// it was in the list.
    bool remove(std::string_view name);
    /// Removes the machines that are gone for longer than offline_kept_seconds. Returns whether
    /// there were any.
    bool expire(std::int64_t now);
    /// Like add() and remove(), for the list of absent balancers.
    void add_balancer(OfflineRow balancer);
    bool remove_balancer(std::string_view name);
    [[nodiscard]] const std::vector<OfflineRow>& balancers() const { return balancers_; }
    /// Sorted by name.
    [[nodiscard]] const std::vector<OfflineRow>& rows() const { return rows_; }

    [[nodiscard]] std::string render() const;
    /// Skips entries that are malformed, and counts them in `unreadable` unless it is null. Fails
    /// if the text as a whole is malformed, or if a later version wrote it.
    [[nodiscard]] static Result<OfflineMachines> parse(std::string_view text,
                                                       std::size_t* unreadable = nullptr);

  private:
    std::vector<OfflineRow> rows_;
    std::vector<OfflineRow> balancers_;
};

}  // namespace scrimp::admin

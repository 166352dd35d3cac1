// Decides what a balancer serves after its start, and when its first table goes to the proxy.
//
// A restart never replaces a working configuration with an empty one. If the proxy has one, it
// stays until the node has met another member and has had a moment to learn of the others. If the
// guards in that configuration are recorded nowhere else, it stays until an operator accepts their
// loss. If that configuration is destroyed too, it is replaced with one that rejects all clients.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "base/machine.h"
#include "service/sites/snapshot.h"
#include "service/table/routing_table.h"

namespace scrimp::service {

/// The time from the first contact to the first table. One push/pull brings the whole cluster, but
/// a refutation or a metadata update takes a few more gossip rounds.
inline constexpr Duration first_table_settle = std::chrono::seconds{2};
/// The same for a balancer that remembers its members, which needs only one push/pull.
inline constexpr Duration remembered_table_settle = std::chrono::milliseconds{250};

/// What a balancer finds on disk.
struct StartFacts {
    bool remembers_members = false;
    RoutingMemory routing{};
    bool proxy_has_text = false;
    bool is_text_destroyed = false;  ///< A power cut leaves a file that is empty or has zeros.
    bool proxy_has_latest_generation = false;
    /// The guard record of the proxy's generation, or else of the latest one. It may be empty.
    std::string guard_record{};
    bool is_record_outdated = false;  ///< The proxy has a generation that the history lacks.
    bool may_have_served_guards = false;
};

struct RollOut {};

class BalancerStart {
  public:
    /// Nothing is rolled out before begin().
    BalancerStart(std::int64_t unix_now, StartFacts facts);

    /// Returns the memory for Registry::restore(), or nothing if there is none. Call it once.
    [[nodiscard]] std::optional<RoutingMemory> take_memory() { return std::move(memory_); }
    /// Returns the table that the proxy served last, as far as it is known. Call it once.
    [[nodiscard]] RoutingTable take_served_table() { return std::move(served_); }

    /// Call after the registry was restored.
    void begin(Instant now, bool has_routes);
    /// A member has answered, or this machine serves applications itself.
    void handle_met(Instant now);
    /// A remembered backend has not been heard of, so its ports are probed.
    void handle_missing_backend() { probes_backends_ = true; }
    void handle_table(Instant now);
    /// An operator has accepted the loss of the guards.
    void handle_accepted();
    void handle_deadline(Instant now);
    [[nodiscard]] std::optional<RollOut> poll_action();
    [[nodiscard]] Instant next_deadline() const { return settled_at_; }

    [[nodiscard]] bool is_holding() const { return awaits_operator_ || phase_ != Phase::Serving; }
    [[nodiscard]] bool awaits_operator() const { return awaits_operator_; }
    /// Whether the proxy keeps its configuration because no member has been met.
    [[nodiscard]] bool awaits_members() const { return phase_ == Phase::Alone; }
    /// Returns `never` if no member has been met.
    [[nodiscard]] Instant met_at() const { return met_at_; }

  private:
    enum class Phase : std::uint8_t { Loading, Alone, Settling, Serving };

    void settle(Instant now);

    std::optional<RoutingMemory> memory_;
    RoutingTable served_;
    Phase phase_ = Phase::Loading;
    Duration settle_time_;
    bool proxy_has_text_;
    bool is_text_destroyed_;
    bool served_nothing_ = false;
    bool awaits_operator_ = false;
    bool probes_backends_ = false;
    bool has_new_table_ = true;  ///< The proxy needs a first table even if it is empty.
    Instant settled_at_ = never;
    Instant met_at_ = never;
};
static_assert(Machine<BalancerStart>);

}  // namespace scrimp::service

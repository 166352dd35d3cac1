// Decides how long requests wait while a deployment restarts their application, as a Machine.
//
// The proxy asks the gate about each request of a held route (Route::is_held) and forwards the
// request when the gate has released it. The gate is not a guard: it releases every request whose
// application is not being deployed, so an outdated proxy configuration keeps working.
//
// A deployment runs its command only when every request comes through the gate, which can take
// seconds after a reload. Until then the application is still running, so the gate stays open.
//
// Waiting requests are released in order and at a steady pace, because an application that has just
// started may have a short listen queue.
//
// Cost: O(n) of the waiting requests for each change of a deployment, and each timeout.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "base/machine.h"
#include "service/table/routing_table.h"
#include "service/upstreams/upstream_history.h"

namespace scrimp::service {

/// The limit for all applications together. A waiting request uses one of the daemon's 1,024 file
/// descriptors, and two of the 4,096 connections that `setup` gives an nginx worker.
inline constexpr std::size_t held_requests_max = 500;
/// The limit for a proxy that still has its distribution's default of 512 to 1,024 connections.
inline constexpr std::size_t held_requests_max_small_proxy = 128;
/// The pause between two releases. A full gate is empty after one second.
inline constexpr Duration hold_release_interval = std::chrono::milliseconds{2};

/// When one target is back, requests wait this long for the application's other targets, which may
/// accept connections before they work.
inline constexpr Duration hold_for_other_targets = std::chrono::seconds{3};

enum class HoldId : std::uint64_t {};

struct HoldEnded {
    HoldId id;
    bool is_released;  ///< If false, the visitor gets the error page.
    friend bool operator==(const HoldEnded&, const HoldEnded&) = default;
};

class HoldGate {
  public:
    /// Takes the registry's routes and statuses, which must be of the same revision.
    /// `accepted` are the routes that the proxy has at this moment.
    void set_upstreams(Instant now, std::span<const Route> routes,
                       std::span<const UpstreamStatus> statuses, std::uint64_t revision = 0,
                       std::span<const Route> accepted = {});
    /// Takes ServedTables::revision(). If there is none, every deployment closes the gate at once.
    void set_served(std::optional<std::uint64_t> revision) { served_ = revision; }
    /// A request needs all `applications`, given by their folded names. It is rejected if it would
    /// have to wait while `limit` others do. Exactly one HoldEnded follows, unless it is cancelled.
    void handle_request(Instant now, HoldId id, std::vector<std::string> applications,
                        std::size_t limit);
    /// The visitor has disconnected.
    void cancel(HoldId id);

    void handle_deadline(Instant now);
    [[nodiscard]] std::optional<HoldEnded> poll_action() { return actions_.take(); }
    [[nodiscard]] Instant next_deadline() const;
    /// Whether a deployment makes requests wait.
    [[nodiscard]] bool is_closed() const { return !restarts_.empty(); }

  private:
    struct Restart {
        Duration hold_time{};
        std::set<Endpoint> endpoints{};  ///< Where the proxy will send the waiting requests.
        Instant ends_at = never;         ///< Set while only some of them are back.
        std::uint64_t closes_with = 0;   ///< The gate is open until this table is served.
    };
    struct Request {
        HoldId id;
        std::vector<std::string> applications;
        Instant until;
    };

    /// The longest hold time of those applications that are restarting; nothing if none is.
    [[nodiscard]] std::optional<Duration> hold_time(std::span<const std::string> names) const;
    void end_waiting(const std::set<std::string>& failed);

    std::map<std::string, Restart> restarts_;  ///< By the application's folded name.
    std::vector<Request> waiting_;             ///< In order of arrival, like `released_`.
    std::deque<HoldId> released_;
    std::optional<std::uint64_t> served_;
    Instant release_at_ = Instant::min();
    ActionQueue<HoldEnded> actions_;
};
static_assert(Machine<HoldGate>);

}  // namespace scrimp::service

// Makes requests wait while their site is at its `concurrency-limit`, as a Machine.
//
// nginx has no queue. It therefore asks for a slot before each request, and reports when the
// request has ended (proxy/nginx/concurrency.h).
//
// A request keeps its place while the queue moves, that is, while the site's requests end.
//
// A report can be lost, which leaves a slot occupied. So if a site has more old slots than
// connections, or if its queue has stalled, the next request is released as a trial. nginx rejects
// it if the site is really full. Otherwise, the oldest slots are freed.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/machine.h"
#include "service/upstreams/hold_gate.h"

namespace scrimp::service {

/// The longest wait for a slot. By default, a request can wait as long for its response.
inline constexpr std::chrono::seconds queue_timeout = std::chrono::hours{1};
/// A request waits this long if none of the site's requests ends.
inline constexpr Duration queue_stall_timeout = std::chrono::minutes{5};
/// How often the slots of a site with a queue are compared with its connections. Younger slots are
/// left out, because their requests may not have connected yet.
inline constexpr Duration slot_check_interval = std::chrono::seconds{10};
/// The limit for one site. It leaves room for other sites and for deployments.
inline constexpr std::size_t queued_requests_max = held_requests_max / 2;
/// How long a slot stays occupied if the end of its request may not be reported.
inline constexpr Duration unreported_slot_time = std::chrono::seconds{2};

struct SlotRequest {
    std::uint32_t worker = 0;  ///< The process ID of the proxy's worker.
    std::string id{};
    std::string site{};
    std::size_t limit = 0;
    bool may_wait = true;  ///< If false, a full site results in Verdict::Busy.
};

struct SlotDecision {
    enum class Verdict : std::uint8_t { Granted, Trial, Rejected, Busy };
    HoldId id;
    Verdict verdict;
    friend bool operator==(const SlotDecision&, const SlotDecision&) = default;
};

class RequestQueue {
  public:
    /// The request is rejected if it would have to wait behind `waiting_max` others. Exactly one
    /// SlotDecision follows.
    void handle_request(Instant now, HoldId id, SlotRequest request, std::size_t waiting_max,
                        bool may_be_unreported = false);
    /// `was_accepted` means that the request has passed the proxy's own limit.
    void handle_ended(Instant now, const SlotRequest& request, bool was_accepted);
    /// Frees the slots of a worker that no longer runs. Returns true if it had any.
    bool handle_exit(Instant now, std::uint32_t worker);
    /// Rejects the latest request of the longest queue, unless that queue has at most `spared`.
    void shorten_longest_queue(std::size_t spared);

    /// The sites for which the caller must call handle_connections() before handle_deadline().
    [[nodiscard]] std::vector<std::string> sites_to_check(Instant now) const;
    /// `connections` counts those from the proxy to the site's backends.
    void handle_connections(Instant now, const std::string& site, std::size_t connections);

    void handle_deadline(Instant now);
    [[nodiscard]] std::optional<SlotDecision> poll_action() { return actions_.take(); }
    [[nodiscard]] Instant next_deadline() const;
    [[nodiscard]] std::size_t waiting() const;

  private:
    struct Slot {
        std::uint32_t worker;
        Instant since;
        bool may_be_unreported;
        std::size_t suspects;  ///< For a trial: how many slots its success frees. Otherwise 0.
    };
    struct Waiting {
        HoldId id;
        SlotRequest request;
        Instant since;
        bool may_be_unreported;
    };
    struct Site {
        std::map<std::string, Slot> slots{};  ///< By the request's ID.
        std::deque<Waiting> waiting{};
        Instant expires_at = never;  ///< No slot expires earlier.
        Instant moved_at{};  ///< When a request last ended that had reached the application.
        Instant checked_at{};

        /// These two concern the first waiting request, and return `never` without one.
        [[nodiscard]] Instant timeout_at() const;
        [[nodiscard]] Instant check_at() const;
    };

    void release_first(Instant now, Site& site, std::size_t suspects);
    void release_due(Instant now, Site& site);
    void reject_waiting(Site& site, const auto& is_rejected);

    std::map<std::string, Site> sites_;
    /// A visitor who disconnects at once can be reported before the request for a slot arrives.
    std::deque<std::string> ended_early_;
    ActionQueue<SlotDecision> actions_;
};
static_assert(Machine<RequestQueue>);

}  // namespace scrimp::service

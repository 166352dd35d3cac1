// Makes requests wait while their site is at its `concurrency-limit`, as a Machine.
//
// nginx has no queue. It therefore asks for a slot before each request, and reports when the
// request has ended (proxy/nginx/concurrency.h).
//
// A report can be lost, which leaves a slot occupied. So if a slot was occupied for a request's
// whole wait, that request is released as a trial. nginx rejects it if the site is really full.
// Otherwise, all such slots are freed.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>

#include "base/machine.h"
#include "service/routing/hold_gate.h"

namespace scrimp::service {

/// How long a request waits for a slot, with every proxy.
inline constexpr std::chrono::seconds queue_timeout{10};
/// The limit for one site. It leaves room for other sites and for deployments.
inline constexpr std::size_t queued_requests_max = held_requests_max / 2;
/// How long a slot stays occupied if the end of its request may not be reported.
inline constexpr Duration unreported_slot_time = std::chrono::seconds{2};

struct SlotRequest {
    std::uint32_t worker = 0;  ///< The process ID of the proxy's worker.
    std::string id{};
    std::string site{};
    std::size_t limit = 0;
};

struct SlotDecision {
    enum class Verdict : std::uint8_t { Granted, Trial, Rejected };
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

    void handle_deadline(Instant now);
    [[nodiscard]] std::optional<SlotDecision> poll_action() { return actions_.take(); }
    [[nodiscard]] Instant next_deadline() const;
    [[nodiscard]] std::size_t waiting() const;

  private:
    struct Slot {
        std::uint32_t worker;
        Instant since;
        bool may_be_unreported;
        bool is_trial;
    };
    struct Waiting {
        HoldId id;
        SlotRequest request;
        Instant until;
        bool may_be_unreported;
    };
    struct Site {
        std::map<std::string, Slot> slots{};  ///< By the request's ID.
        std::deque<Waiting> waiting{};
        Instant expires_at = never;  ///< No slot expires earlier.
    };

    void release_due(Instant now, Site& site);
    void reject_waiting(Site& site, const auto& is_rejected);

    std::map<std::string, Site> sites_;
    /// A visitor who disconnects at once can be reported before the request for a slot arrives.
    std::deque<std::string> ended_early_;
    ActionQueue<SlotDecision> actions_;
};
static_assert(Machine<RequestQueue>);

}  // namespace scrimp::service

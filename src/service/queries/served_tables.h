// Decides on a balancer whether its proxy serves a routing table, and why not, as a Machine.
//
// A table counts as served when the proxy has accepted it or a later one, and workers with the
// configuration before accept no more connections. Unless the table only adds something, these
// workers must also have taken their last request on kept connections. Every answer to an operator
// or to another node about a change comes from here.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <variant>

#include "base/machine.h"
#include "service/queries/delivery.h"

namespace scrimp::service {

/// What is known of the proxy at the moment of a question.
struct ProxyCondition {
    std::string balancer{};      ///< The name of this node.
    std::string pinned{};        ///< The pinned generation; else empty.
    bool serves_pinned = false;  ///< Also after the pin has ended, until a table replaces it.
    Problem pin{};               ///< Describes the pin, if there is one.
    Problem silence{};           ///< Set if the proxy does not respond.
    std::string waits_for{};     ///< Why a table waits longer than usual; else empty.
    bool is_rechecking = false;  ///< An attempt that a command has requested has not ended.
};

/// revision() has changed.
struct OverlapEnded {};

/// Look at the workers that started before a rollout, and call ServedTables::handle_workers().
struct CheckReplacedWorkers {
    Instant begun_at;
    Instant accepted_at;
};

/// What a rollout has changed for the clients of old workers.
struct Replacement {
    enum class Kind : std::uint8_t { Adds, Changes, TightensGuards };
    Kind kind = Kind::Adds;
    Instant begun_at{};
};

class ServedTables {
  public:
    using Action = std::variant<OverlapEnded, CheckReplacedWorkers>;

    /// `overlap`: how long old workers accept connections after the proxy has confirmed a change.
    explicit ServedTables(Duration overlap) : overlap_(overlap) {}

    /// The proxy has confirmed `generation`. A pinned one has no revision.
    void handle_accepted(Instant now, std::optional<std::uint64_t> revision,
                         const std::string& generation, Replacement replacement = {});
    /// Takes the outcome of CheckReplacedWorkers. `late_requests` says for how long old workers can
    /// take requests that no change waits for, such as "for up to 85 seconds". It may be empty.
    void handle_workers(Instant now, bool take_requests, const std::string& late_requests);
    /// The rollout of this table, or of a pinned generation, has failed.
    void handle_failed(std::uint64_t revision, Problem problem);
    /// An operator has caused another attempt, so the last failure no longer decides.
    void handle_retry();
    void handle_deadline(Instant now);
    [[nodiscard]] std::optional<Action> poll_action() { return actions_.take(); }
    [[nodiscard]] Instant next_deadline() const;

    /// Whether the last rollout has failed, even if handle_retry() was called since.
    [[nodiscard]] bool is_failing() const { return failure_.has_value(); }
    [[nodiscard]] bool has_failed() const { return failure_ && !failure_->is_retried; }
    /// The latest table that is served. Nothing while a pinned generation may be.
    [[nodiscard]] std::optional<std::uint64_t> revision(const ProxyCondition& proxy) const;
    /// `first`: the first table that has the change; nothing while there is none.
    [[nodiscard]] Delivery of_table(std::optional<std::uint64_t> first,
                                    const ProxyCondition& proxy) const;
    /// The same for a generation that an operator has pinned.
    [[nodiscard]] Delivery of_generation(const std::string& generation,
                                         const ProxyCondition& proxy) const;

  private:
    struct Accepted {
        std::optional<std::uint64_t> revision{};
        std::string generation{};
        Instant accepted_at{};
        Instant due{};              ///< When it is served, or its old workers are checked.
        Replacement replacement{};  ///< Reset when the old workers are done.
    };
    struct Failure {
        std::uint64_t revision;
        Problem problem;
        bool is_retried = false;
    };

    [[nodiscard]] Delivery served_unless_silent(const ProxyCondition& proxy) const;
    [[nodiscard]] Delivery still_loading(const ProxyCondition& proxy) const;

    Duration overlap_;
    std::string former_guards_;  ///< For how long old workers can apply them; usually empty.
    Instant former_guards_until_ = never;
    Accepted served_;
    std::deque<Accepted> overlapping_;  ///< Accepted since, oldest first.
    std::optional<Failure> failure_;
    ActionQueue<Action> actions_;
};
static_assert(Machine<ServedTables>);

}  // namespace scrimp::service

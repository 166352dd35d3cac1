// Knows of each balancer whether it serves this node's announcement, and why not, as a Machine.
//
// A balancer is asked after each announcement, when it reports news, and again until it serves
// everything; more often while a command waits. The original Scrimp LB confirms nothing, and is
// only named. A balancer that is older than the previous release must be upgraded.
//
// A proxy outlives its node. So a balancer that has left or failed is silent while its proxy
// accepts connections, or if no other balancer is left. Otherwise it is only named.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/endpoint.h"
#include "base/machine.h"
#include "service/application/metadata.h"
#include "service/queries/delivery.h"
#include "swim/types.h"

namespace scrimp::service {

/// A balancer that restarts, or whose machine is busy, answers again within this time.
inline constexpr Duration balancer_silence_longest = std::chrono::seconds{10};
/// An ordinary change is served within this time, including the handover of kept connections.
inline constexpr Duration delivery_overdue_after = std::chrono::seconds{10};

struct AskDelivery {
    enum class Way : std::uint8_t {
        Call,   ///< Call it with refusals_topic, then handle_report() or handle_no_report().
        Probe,  ///< Connect to its proxy at `address`, then handle_probed().
    };

    Way way;
    std::string balancer;
    ListDigest digest;
    Endpoint address;
    bool wants_retry = false;  ///< A command has begun, so a failed rollout is to be tried again.
};

struct RefusedApplication {
    std::string name;  ///< Empty: the whole announcement.
    Problem problem;
};

struct DeliveryReport {
    Delivery delivery{};
    std::vector<RefusedApplication> refused{};
    bool has_warnings = false;  ///< It names a refusal or a fault, which may pass.
};

/// The applications whose refusal counts against a change. Nothing: all of them.
using DeliveryScope = std::optional<std::vector<std::string>>;

/// An empty name stands for any application.
[[nodiscard]] bool is_in_scope(std::string_view application, const DeliveryScope& scope);

/// For a change that takes applications away, which no refusal hinders.
inline const DeliveryScope scope_of_removal{std::in_place};

/// One application, or all.
[[nodiscard]] inline DeliveryScope scope_of(const std::optional<std::string>& application) {
    return application ? DeliveryScope(std::vector{*application}) : std::nullopt;
}

class Deliveries {
  public:
    /// `self`: the name of this node if it is a balancer, else empty.
    explicit Deliveries(const std::string& self);

    void handle_event(Instant now, const swim::MemberEvent& event);
    /// The balancer is known from before the start, and not met since.
    void handle_absent(Instant now, const std::string& balancer, const Endpoint& address);
    /// An operator has given the machine up.
    void handle_forgotten(const std::string& balancer) { balancers_.erase(balancer); }
    /// The configuration has changed. Nothing counts as served until the next set_announced().
    void expect_announcement() { is_announced_ = false; }
    void set_announced(Instant now, const ListDigest& digest);
    /// The balancer says that its answer has changed.
    void handle_news(Instant now, const std::string& balancer);
    /// A command that began at `since` is waiting. Call at least once a second while it does.
    void handle_waiting(Instant now, Instant since);
    /// A dry run has begun. Balancers that went offline after they confirmed are probed too.
    void handle_dry_run();
    void handle_report(Instant now, const std::string& balancer, DeliveryReport report);
    void handle_no_report(Instant now, const std::string& balancer);
    void handle_probed(Instant now, const std::string& balancer, bool accepts);
    void handle_deadline(Instant now);
    [[nodiscard]] std::optional<AskDelivery> poll_action() { return actions_.take(); }
    [[nodiscard]] Instant next_deadline() const;

    /// Without a balancer, outcome() is Served, because there is nobody to wait for.
    [[nodiscard]] bool knows_balancer() const { return !balancers_.empty(); }
    /// For a command that began at `since`. Only answers to questions since then count.
    [[nodiscard]] Delivery outcome(Instant since, const DeliveryScope& scope) const;
    /// Like outcome(), but fails if a balancer has confirmed this announcement and could not
    /// confirm another one. Call handle_dry_run() at `since`.
    [[nodiscard]] Delivery outcome_of_next_change(Instant since, const DeliveryScope& scope) const;
    /// Returns one problem for each balancer that is stuck, silent or overdue. Its subject is the
    /// balancer's name.
    [[nodiscard]] std::vector<Problem> problems() const;

  private:
    enum class Kind : std::uint8_t { Reports, Outdated, Original, Gone };
    struct Peer {
        Kind kind = Kind::Reports;
        Endpoint address{};
        std::optional<Delivery> delivery{};  ///< Of the present announcement.
        Problem problem{};  ///< It is kept during further attempts, until a change is served.
        std::vector<RefusedApplication> refused{};
        bool has_acknowledged = false;      ///< It has confirmed the present announcement.
        Instant known_at = Instant::min();  ///< When the question behind `delivery` was asked.
        Instant asked_at = Instant::min();
        Instant unserved_since = never;
        Instant silent_since = never;
        std::optional<ListDigest> open{};  ///< Of the question that awaits its answer.
        Instant ask_at = never;
        Duration pause{};
        bool needs_probe = false;  ///< A dry run is waiting for the next probe.
        Problem obstacle{};        ///< Why it could not confirm the next announcement.
    };

    void ask(Instant now, const std::string& name, Peer& peer);
    [[nodiscard]] Peer* close_question(const std::string& balancer);
    void record(Instant now, Peer& peer, Delivery delivery) const;
    void record_silence(Instant now, Peer& peer, Problem problem) const;
    void handle_gone(Instant now, const std::string& balancer);
    [[nodiscard]] bool has_living() const;
    [[nodiscard]] bool is_fresh(const Peer& peer, Instant since) const;

    std::map<std::string, Peer> balancers_;
    ListDigest digest_{};
    bool is_announced_ = false;
    Instant command_at_ = Instant::min();  ///< When the latest command began.
    Instant awaited_until_ = Instant::min();
    ActionQueue<AskDelivery> actions_;
};
static_assert(Machine<Deliveries>);

}  // namespace scrimp::service

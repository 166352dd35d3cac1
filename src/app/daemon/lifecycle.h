// Decides when a node joins the cluster, changes its address, takes another name and stops.
//
//   start:   our address > first health checks > join
//   move:    another address > leave the cluster > join again
//   stop:    hand over > drain > leave the cluster > finish files and reloads > exit
//   rename:  another node has our name > finish files and reloads > restart the program
//
// A move goes on during a drain, so that balancers can answer at the new address. A second signal
// ends the hand-over and the drain. SIGINT announces a restart, so nothing is handed over. After
// the drain, the node exits within stop_longest.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <variant>

#include "app/cluster/advertised_address.h"
#include "app/cluster/name_conflicts.h"
#include "base/machine.h"

namespace scrimp::app {

enum class LifecycleStep : std::uint8_t {
    RouteAtAddress,  ///< Gives the new address() to the balancer.
    CheckAtAddress,  ///< Gives address() to the health checks. handle_checked answers the first.
    Join,
    RememberMembers,  ///< Keeps the members for Rejoin.
    LeaveCluster,     ///< handle_left answers.
    Rejoin,           ///< Replaces the session, so it never comes from one of its events.
    Reload,
    StopWatching,   ///< Stops following the configuration and the address, and the status line.
    HandOver,       ///< Sends visitors to other balancers. handle_handed_over answers.
    Drain,          ///< handle_drained answers.
    ReportLeaving,  ///< To the supervisor, and to the clients of POST /v1/leave.
    CloseState,     ///< Saves the state for the next start, and stops using the seeds.
    Finish,         ///< Waits for reloads, files and clients, then exits.
    ExitNow,
};
struct LifecycleNotice {
    std::string text;
    friend bool operator==(const LifecycleNotice&, const LifecycleNotice&) = default;
};
using LifecycleAction = std::variant<LifecycleStep, LifecycleNotice, TakeOtherName>;

class Lifecycle {
  public:
    /// Time for what a leaving node still has under way, such as a reload. This is longer than any
    /// healthy reload, and shorter than a supervisor's timeout.
    static constexpr Duration stop_longest = std::chrono::seconds{15};

    /// A node with applications checks them before it joins, and drains them before it leaves.
    /// `hands_over`: it keeps DNS records or a floating address.
    explicit Lifecycle(bool has_applications, bool hands_over = false)
        : has_applications_(has_applications), hands_over_(hands_over) {}

    /// Takes our first address, or a later one, which may be the same.
    void handle_address(const OwnAddress& address);
    /// Every application has been checked once.
    void handle_checked();
    /// `signal` is its name: "SIGTERM".
    void handle_stop_signal(Instant now, const std::string& signal);
    /// POST /v1/leave. Unlike a signal, a second request does not end the drain.
    void handle_leave_request(Instant now);
    void handle_hangup();
    void handle_handed_over(Instant now);
    void handle_drained(Instant now);
    void handle_left(Instant now);
    void handle_name_taken(Instant now, const Endpoint& holder);
    void handle_deadline(Instant now);
    [[nodiscard]] std::optional<LifecycleAction> poll_action() { return actions_.take(); }
    [[nodiscard]] Instant next_deadline() const { return deadline_; }

    /// Unspecified until the first address is known.
    [[nodiscard]] const OwnAddress& address() const { return address_; }
    [[nodiscard]] bool is_stopping() const { return stage_ != Stage::Running; }
    /// Whether an operator has told the node to leave. A signal may be part of a restart instead.
    [[nodiscard]] bool is_asked_to_leave() const { return is_asked_to_leave_; }
    /// Whether the program is to start again after it has finished.
    [[nodiscard]] bool restarts() const { return stage_ == Stage::Restarting; }

  private:
    enum class Stage : std::uint8_t {
        Running,
        HandingOver,
        Draining,
        Leaving,
        Exiting,
        Restarting
    };
    enum class Membership : std::uint8_t { Outside, Joined, Leaving, Rejoining };

    void drain(Instant now, const std::string& cause);
    void leave(Instant now, const std::string& cause);
    void finish(Stage stage);
    void notice(std::string text) { actions_.add(LifecycleNotice{std::move(text)}); }

    bool has_applications_;
    bool hands_over_;
    bool is_asked_to_leave_ = false;
    Stage stage_ = Stage::Running;
    Membership membership_ = Membership::Outside;
    OwnAddress address_;
    Instant deadline_ = never;  ///< Of Rejoin while Rejoining, else of ExitNow.
    ActionQueue<LifecycleAction> actions_;
};
static_assert(Machine<Lifecycle>);

}  // namespace scrimp::app

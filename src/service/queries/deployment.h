// The steps of `scrimplb deploy`, `drain --wait` and `undrain --wait` on a backend, as a Machine:
//
//   deploy    turn ───► drain ─► running requests ─► command ─► health check ─► traffic
//   drain     sibling ─► drain ─► running requests
//   undrain                                                     health check ─► traffic
//
// It asks all balancers in rounds (rotation_report.h). A deployment asks them for the turn in the
// order of their names, each after the one before has granted it, so two cannot block each other.
// If no other backend is healthy, balancers hold new requests from the drain until the health check
// succeeds (service/upstreams/hold_gate.h).
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "base/machine.h"
#include "service/queries/delivery.h"
#include "service/queries/rotation_report.h"

namespace scrimp::service {

/// How long a deployment waits for one other. That one limits its own steps, but not its command.
inline constexpr Duration other_deployment_longest = std::chrono::minutes{15};

/// Ask all balancers, then call handle_round(). The last wish of a deployment needs no answer.
struct AskBalancers {
    std::size_t taken = 0;  ///< So many of the first are asked for TurnWish::Take instead.
    TurnWish wish = TurnWish::None;
};
/// Backend::drain(), then handle_drained().
struct BeginDrain {};
/// Run the operator's command, then call handle_command().
struct RunOperatorCommand {
    Duration hold{};  ///< How long held requests may wait from now on.
};
/// Backend::resume().
struct EndDrain {};
struct DeploymentProgress {
    std::string sentence;
};
struct DeploymentEnded {
    bool is_success;
    std::string sentence;
    std::string awaited{};  ///< After a timeout: what was still missing.
    std::string code{};     ///< The code of the problem that kept the change from the balancers.
};
using DeploymentAction = std::variant<AskBalancers, BeginDrain, RunOperatorCommand, EndDrain,
                                      DeploymentProgress, DeploymentEnded>;

class Deployment {
  public:
    enum class Goal : std::uint8_t { Deploy, Drain, Undrain };
    struct Answer {
        std::string balancer;
        bool can_report = true;                  ///< The Go program cannot.
        std::optional<RotationReport> report{};  ///< Nothing: it did not answer.
        std::set<std::string> out_of_reach{};    ///< Applications that get no traffic from there.
    };
    struct Round {
        std::vector<Answer> answers{};  ///< Of all living balancers, sorted by name.
        std::string unhealthy{};        ///< Why the application is not healthy here; else empty.
        Delivery delivery{};            ///< Of this machine's announcement.
        std::string
            closed_socket{};     ///< The application's Unix socket, while nothing listens there.
        bool has_moved = false;  ///< The application has none of the addresses that it had before.
    };

    /// What follows if requests are still running after the timeout, or cannot be counted.
    enum class OnTimeout : std::uint8_t { EndDrain, KeepDrain, GoOn };

    /// `application` empty: all. `timeout` limits each step but the command.
    Deployment(Instant now, Goal goal, std::string application, Duration timeout,
               OnTimeout on_timeout = OnTimeout::EndDrain);

    void handle_round(Instant now, const Round& round);
    void handle_drained(Instant now, bool is_safe, const std::string& sentence);
    /// `failure` is empty after a success.
    void handle_command(Instant now, const std::string& failure);
    /// Ends at once. A deployment ends its drain, too.
    void cancel(const std::string& why);
    void handle_deadline(Instant now);
    [[nodiscard]] std::optional<DeploymentAction> poll_action() { return actions_.take(); }
    [[nodiscard]] Instant next_deadline() const { return ask_at_; }
    [[nodiscard]] bool has_ended() const { return step_ == Step::Ended; }

  private:
    enum class Step : std::uint8_t {
        Turn,
        Sibling,
        Drain,
        Requests,
        Command,
        Socket,  ///< A Unix socket has no default health check, so the drain lasts until it
                 ///< listens.
        Health,
        Traffic,
        Ended
    };

    void begin(Instant now, Step step);
    void report(std::string sentence);
    void wait(Instant now, const std::string& sentence, const std::string& consequence);
    void end(bool is_success, std::string sentence, bool is_cancelled = false);
    void time_out(const std::string& awaited, Duration waited, const std::string& consequence);
    [[nodiscard]] bool await_delivery(Instant now, const Delivery& delivery);
    void await_turn(Instant now, const Round& round);
    void report_last_backend(const Round& round);
    void await_sibling(Instant now, const Round& round);
    void await_requests(Instant now, const Round& round);
    [[nodiscard]] std::string missing_count(const Round& round);
    void fail_on_requests(const std::string& awaited, Duration waited);
    void await_socket(Instant now, const Round& round);
    void await_traffic(Instant now, const Round& round);

    Goal goal_;
    std::string subject_;
    Duration timeout_;
    OnTimeout on_timeout_;
    Step step_ = Step::Turn;
    Instant began_{};    ///< The step, or the wait for one holder of the turn.
    Instant busy_at_{};  ///< When requests were last under way.
    Instant ask_at_;
    std::size_t granted_ = 0;           ///< By the first balancers, in the latest round.
    bool is_held_ = false;              ///< A balancer makes new requests wait.
    std::set<std::string> counted_by_;  ///< The balancers that were asked for running requests.
    std::string holder_;
    std::string awaited_;  ///< Set by time_out().
    std::string code_;
    std::string reported_;
    std::string drained_;  ///< The result of the drain.
    ActionQueue<DeploymentAction> actions_;
};
static_assert(Machine<Deployment>);

}  // namespace scrimp::service

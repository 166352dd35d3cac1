// The health of this backend's applications, as a Machine. It decides when to check each
// application, and combines the results with what the operator has set.
//
//   results of checks ─► rise, fall ─► healthy | initial | unhealthy ┐
//   operator's commands ─────────────► maintenance | draining ───────┴─► Condition
//
// An application without a check is healthy. A new application is `initial` until one check
// succeeds; it does not wait for `rise`. So is one that comes back from a drain or from
// maintenance, since it may have been restarted meanwhile.
//
// If a backend has several instances of an application, each has its own checks, under a name like
// "shop:8080" (service::instance_names()). Maintenance applies to all of them. A drain can also
// name one instance.
//
// Applications with identical checks share one run, and each of them receives its result.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "base/machine.h"
#include "base/result.h"
#include "service/application/conditions.h"
#include "service/health/check.h"

namespace scrimp::service {

/// Each running check is a socket or a process on a machine with other work to do. A thousand
/// applications that answer within 50 ms need ten at a time.
inline constexpr std::size_t checks_running_max = 64;

enum class CheckId : std::uint64_t {};

/// Run the check and pass the result to handle_outcome(), unless StopCheck comes first.
struct RunCheck {
    CheckId id;
    std::string application;  ///< The first of Health::applications_of().
    Check check;
    friend bool operator==(const RunCheck&, const RunCheck&) = default;
};
/// The result is no longer needed.
struct StopCheck {
    CheckId id;
    friend bool operator==(const StopCheck&, const StopCheck&) = default;
};
/// conditions() has changed; for the log. After a failed check, the reason is the one that the
/// check gave.
struct ConditionChanged {
    std::string application;
    Condition before;
    Condition now;
    friend bool operator==(const ConditionChanged&, const ConditionChanged&) = default;
};
using HealthAction = std::variant<RunCheck, StopCheck, ConditionChanged>;

/// `subject` is the name of an application or of one instance.
[[nodiscard]] inline bool is_instance_of(std::string_view instance, std::string_view subject) {
    return instance == subject || application_of_instance(instance) == subject;
}

struct Subject {
    std::string application;
    std::optional<Check> check{};
    /// Replaces `check` after a restart, until it passes once. A published port accepts connections
    /// before its application runs. The check is built on demand, because few applications restart.
    /// The argument is the outcome of the application's previous check.
    std::function<std::optional<Check>(const CheckOutcome&)> readiness{};
};

/// The status of one application, for display.
struct CheckStatus {
    std::string application;
    Condition condition;
    Instant since{};                     ///< When the condition's state began.
    std::optional<CheckKind> kind{};     ///< Nullopt: it has no check.
    bool tls = false;                    ///< Of the check.
    std::optional<CheckOutcome> last{};  ///< Nullopt: no check has ended yet.
    Duration took{};                     ///< Duration of the latest check.
    std::string hindrance{};             ///< Why the latest check could not run; empty if it could.
};

/// Checks that have ended since the start of the agent. A shared run counts for each application.
struct CheckCounts {
    std::uint64_t well = 0;
    std::uint64_t failed = 0;
    std::uint64_t hindered = 0;  ///< Checks that could not run.
    friend bool operator==(const CheckCounts&, const CheckCounts&) = default;
};

class Health {
  public:
    Health(Instant now, std::uint64_t seed);
    ~Health();

    /// Replaces the applications to check; names are unique. A removed application loses its state
    /// and its drain. An application whose check has changed keeps its condition and starts
    /// counting anew.
    void set_subjects(Instant now, const std::vector<Subject>& subjects);
    /// No check runs before this call.
    void begin(Instant now);
    void handle_outcome(Instant now, CheckId id, const CheckOutcome& outcome);

    /// Sets the operator's maintenance or drain. Without a name it applies to all applications,
    /// also future ones. A name may be unknown: the application may come back. The reason is
    /// printable; if it is empty, only the code is announced.
    void set_maintenance(Instant now, const std::optional<std::string>& application,
                         const std::string& reason);
    /// Without a name, clears it for all applications. So does clear_draining().
    void clear_maintenance(Instant now, const std::optional<std::string>& application);
    void set_draining(Instant now, const std::optional<std::string>& application);
    void clear_draining(Instant now, const std::optional<std::string>& application);

    void handle_deadline(Instant now);
    [[nodiscard]] std::optional<HealthAction> poll_action();
    [[nodiscard]] Instant next_deadline() const;

    /// The applications that wait for the result of this run; empty if it has ended.
    [[nodiscard]] std::vector<std::string> applications_of(CheckId id) const;
    /// Only of applications that are not healthy.
    [[nodiscard]] std::map<std::string, Condition> conditions() const;
    /// All applications, sorted by name.
    [[nodiscard]] std::vector<CheckStatus> checkups() const;
    [[nodiscard]] const CheckCounts& counts() const;
    /// Whether any application still waits for its first result.
    [[nodiscard]] bool any_unknown() const;
    /// Reasons by application; the empty name stands for all applications.
    [[nodiscard]] const std::map<std::string, std::string>& maintenance() const;

  private:
    struct State;
    std::unique_ptr<State> state_;
};
static_assert(Machine<Health>);

}  // namespace scrimp::service

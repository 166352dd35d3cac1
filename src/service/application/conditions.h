// The health of a backend's applications. It is kept apart from the applications, so that equal
// applications with different health remain equal and share a pool.
//
// In an announcement, an application that is not healthy has two additional keys:
//
//   {"name":"shop",…,"domains":["shop.example"],"state":"draining","reason":"Target.…"}
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "base/result.h"
#include "base/time.h"
#include "service/application/application.h"

namespace scrimp::service {

// The health of an application on one backend, as its agent announces it and as a balancer finds
// it.
//
// The terms are those of AWS target health: a state and a reason. A healthy application has no
// reason. The reason is a code, to which an operator may add words.

enum class Availability : std::uint8_t {
    Healthy,      ///< Gets traffic.
    Initial,      ///< The first health checks are under way.
    Unhealthy,    ///< Its health checks fail.
    Draining,     ///< About to stop: gets no new requests, current ones may finish.
    Maintenance,  ///< Taken out of service by an operator.
    Unavailable,  ///< Does not answer a balancer's probes; never announced.
};
inline constexpr std::size_t availabilities_count = 6;
/// "healthy", "initial", "unhealthy", "draining", "maintenance", "unavailable".
[[nodiscard]] std::string_view name_of(Availability availability);
/// Returns nothing for other words.
[[nodiscard]] std::optional<Availability> parse_availability(std::string_view word);

/// Longer reasons are cut. This is enough for a sentence and small beside 512 bytes of metadata.
inline constexpr std::size_t reason_bytes_max = 120;

namespace reason {
inline constexpr std::string_view initial = "Target.InitialHealthChecking";
inline constexpr std::string_view failed_checks = "Target.FailedHealthChecks";
inline constexpr std::string_view timeout = "Target.Timeout";
inline constexpr std::string_view refused = "Target.ConnectionRefused";
/// Its own machine alone can connect, so other balancers cannot use it.
inline constexpr std::string_view only_local =
    "Target.ConnectionRefused: it listens on the loopback address only";
/// The same on a backend that has a tunnel, which forwards to 127.0.0.1.
inline constexpr std::string_view only_ipv6_local = "Target.OnlyIpv6: it listens on ::1 only";
/// What a balancer tells others of its local applications (service/application/local.h).
inline constexpr std::string_view local = "Target.Local: only a balancer on its machine reaches it";
inline constexpr std::string_view unreachable = "Target.Unreachable";
/// The port answers without the node that announced it, so it may be another machine's.
inline constexpr std::string_view node_missing = "Target.NodeMissing";
/// These three are found by a balancer, and never announced.
inline constexpr std::string_view untrusted = "Target.UntrustedCertificate";
inline constexpr std::string_view handshake_failed = "Target.TlsHandshakeFailed";
inline constexpr std::string_view requests_fail = "Target.RequestsFail";
inline constexpr std::string_view code_mismatch = "Target.ResponseCodeMismatch";
inline constexpr std::string_view command_failed = "Target.CommandFailed";
/// With what the engine says of the application's container.
inline constexpr std::string_view container = "Target.Container";
inline constexpr std::string_view draining = "Target.DeregistrationInProgress";
/// The node is stopping because of a signal, and the application was in service until then.
inline constexpr std::string_view node_stopping =
    "Target.DeregistrationInProgress: its node is stopping";
/// A drain by `scrimplb deploy`. The words are the time for which a request may wait.
inline constexpr std::string_view deployment = "Target.Deployment";
inline constexpr std::string_view maintenance = "Target.Maintenance";
}  // namespace reason

/// The space that a reason has for an operator's words beside the code of a maintenance.
inline constexpr std::size_t maintenance_words_max =
    reason_bytes_max - reason::maintenance.size() - 2;

/// "CODE: words", or just the code if there are no words. Cut at reason_bytes_max.
[[nodiscard]] std::string reason_with_words(std::string_view code, std::string_view words);
/// The words in such a reason; empty if there are none.
[[nodiscard]] std::string_view words_of_reason(std::string_view reason);

struct Condition {
    Availability state = Availability::Healthy;
    /// A code, to which a colon and words may be added: "Target.ResponseCodeMismatch: 503".
    /// Printable ASCII, at most reason_bytes_max; empty if healthy.
    std::string reason{};
    friend auto operator<=>(const Condition&, const Condition&) = default;
};

/// No request waits longer for a deployment, whatever its timeout. Browsers give up by then.
inline constexpr std::chrono::seconds hold_longest = std::chrono::minutes{5};

/// The condition of an application that `scrimplb deploy` is restarting. A request may wait for it
/// for `hold`.
[[nodiscard]] Condition deploying_condition(Duration hold);
/// Whether a deployment has drained the application, which is therefore expected back soon.
[[nodiscard]] bool is_deploying(const Condition& condition);
/// The `hold` of deploying_condition(), in whole seconds from 1 to hold_longest.
[[nodiscard]] Duration hold_time_of(const Condition& condition);

/// Whether only the node is stopping. It may be restarting while the application keeps running.
[[nodiscard]] inline bool is_node_stopping(const Condition& condition) {
    return condition.state == Availability::Draining && condition.reason == reason::node_stopping;
}

struct NamedCondition {
    Name application;
    Condition condition;
    /// The application-port of the instance; 0: all instances on that backend.
    std::uint16_t port = 0;
    std::string host{};  ///< Its application-host, if it has a port.
    friend auto operator<=>(const NamedCondition&, const NamedCondition&) = default;
};
/// The applications that are not healthy, sorted, each name and port once.
using Conditions = std::vector<NamedCondition>;

/// Healthy if the application is not listed. An entry for its port has priority over one for all.
[[nodiscard]] const Condition& condition_of(const Conditions& conditions, const Name& application,
                                            std::uint16_t port, std::string_view host = {});
[[nodiscard]] inline const Condition& condition_of(const Conditions& conditions,
                                                   const Application& application) {
    return condition_of(conditions, application.name, application.application_port,
                        application.options->application_host);
}

/// Sorts and removes healthy entries. If an instance occurs twice, the worse condition stays, which
/// is the later one in Availability.
[[nodiscard]] Conditions sorted_conditions(Conditions conditions);

/// Reads an application's object; nothing if it has no state. A missing reason becomes the state's
/// default, a long one is cut. Fails for an unknown state, so that an application with a state of a
/// later version gets no traffic by mistake.
[[nodiscard]] Result<std::optional<Condition>> parse_condition(const nlohmann::json& application);

/// Returns "1 long-lived connection remains (WebSockets or event streams)".
[[nodiscard]] std::string long_lived_text(std::size_t connections);

}  // namespace scrimp::service

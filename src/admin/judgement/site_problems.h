// Describes what is wrong with one application: its health, a rejected announcement, or a missing
// backend.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "admin/judgement/facts.h"
#include "problems/problem.h"
#include "service/application/application.h"
#include "service/sites/login_watch.h"

namespace scrimp::admin {

/// How a node refers to itself in a message.
inline constexpr const char* this_machine = "this machine";

/// An application on one machine, at the address that the user typed.
struct AppTarget {
    std::string application{};
    std::string machine = this_machine;
    std::string device{};    ///< The `application-host`; empty if the application is on `machine`.
    std::uint16_t port = 0;  ///< 0 if only the port that the tunnel forwards is known.
    bool is_tunnelled = false;
    /// The balancer that cannot use the application although its own health check passes; empty if
    /// that check has failed.
    std::string observer{};
};
/// Returns the `application-host` unless it is a loopback address.
[[nodiscard]] std::string device_of(const service::Application& application);
/// Returns the target as a balancer knows it.
[[nodiscard]] AppTarget target_of(const std::string& application, const UpstreamRow& upstream);

/// Explains a condition other than Healthy. `reason` is one of service::reason, with any details.
[[nodiscard]] Problem health_problem(const AppTarget& target, service::Availability state,
                                     std::string_view reason);
/// The same for an upstream of a balancer. If its machine does not respond, that is the cause.
[[nodiscard]] Problem upstream_problem(const std::string& application, const UpstreamRow& upstream);

/// `machine` is empty if it is not known which backend fails.
[[nodiscard]] Problem failing_requests_problem(const std::string& application,
                                               const std::string& machine, bool do_all_fail);
[[nodiscard]] Problem held_back_problem(const std::string& application,
                                        const UpstreamRow& upstream);
[[nodiscard]] Problem drained_problem(const std::string& application, const std::string& machine);
[[nodiscard]] Problem hindered_check_problem(const std::string& application,
                                             const std::string& error);

/// Describes a rejected announcement on the balancer that rejects it.
[[nodiscard]] Problem refusal_problem(const service::Refusal& refusal);
/// Describes it on the backend, where `member_name` is the balancer's name.
[[nodiscard]] Problem own_refusal_problem(const service::Refusal& refusal);

/// `is_offline`: the site's last backend went offline without leaving the cluster.
[[nodiscard]] Problem vacant_problem(const VacantRow& site, bool is_offline);

/// `site` is one of service::login_sites().
[[nodiscard]] Problem open_login_problem(const service::OpenLogin& open);

}  // namespace scrimp::admin

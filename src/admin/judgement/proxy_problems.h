// Turns the state of a balancer's rollout into problems. The messages name the balancer, so they
// can also be shown on a backend. `proxy` is a name such as "nginx", or empty if it is unknown.
#pragma once

#include <string>
#include <vector>

#include "admin/judgement/facts.h"
#include "problems/problem.h"

namespace scrimp::admin {

[[nodiscard]] LeftOutRow left_out_row(const proxy::LeftOut& out);

/// Explains why the proxy rejects an application. The subject is the application.
[[nodiscard]] Problem left_out_problem(const LeftOutRow& out, const std::string& proxy);

/// Reports that the proxy does not respond. An empty `balancer` stands for this machine.
[[nodiscard]] Problem silent_proxy_problem(const std::string& proxy,
                                           const std::string& balancer = "");

/// Explains why a rollout failed. `output` is the failure's text.
[[nodiscard]] Problem failed_rollout_problem(const std::string& proxy, const std::string& balancer,
                                             const proxy::FailureCause& cause,
                                             const std::string& output);

[[nodiscard]] Problem pinned_problem(const std::string& proxy, const std::string& balancer,
                                     const std::string& generation);

/// Explains why the proxy does not serve a site that has healthy backends. If a pin or a failure is
/// the cause, the result is equal to that entry of rollout_problems().
[[nodiscard]] Problem unserved_problem(const std::string& proxy, const RolloutStatus& rollout);

/// Returns the failed rollout and the pin. If `rollout.unheard` explains the failure, the failure
/// is omitted, and the caller reports silent_proxy_problem() instead.
[[nodiscard]] std::vector<Problem> rollout_problems(const std::string& proxy,
                                                    const RolloutStatus& rollout);

/// `closed` has the sites that reject all clients because of the loss. With `is_holding`, the proxy
/// keeps its whole configuration instead.
[[nodiscard]] Problem lost_guards_problem(const std::vector<std::string>& closed, bool is_holding);

/// Describes a stopped proxy on this machine whose configuration check has failed.
[[nodiscard]] Problem unstartable_proxy_problem(const std::string& proxy,
                                                const std::string& check_output);

}  // namespace scrimp::admin

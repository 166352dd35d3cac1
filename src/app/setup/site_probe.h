// Gathers the facts from which plan::judge_site() decides whether visitors get a site.
#pragma once

#include <map>
#include <string>

#include "admin/views/answers.h"
#include "app/commands/node_client.h"
#include "app/setup/local_node.h"
#include "plan/sites/site_verdict.h"

namespace scrimp::app {

/// What one command has learned in its earlier calls of probe_site(). It does not repeat a request
/// that has passed, because an application may count the requests that it refuses.
struct EarlierProbes {
    bool has_ordered_certificate = false;
    bool has_failed_request = false;
    plan::TargetState target = plan::TargetState::Untested;
    std::map<std::string, plan::BalancerProbe> passed{};  ///< By the name of the balancer.
};

/// Asks the node and the balancers about the application, and sends a request through each proxy.
/// The target is tested first, because a proxy would count a failed request as a visitor's.
[[nodiscard]] plan::SiteProbe probe_site(const service::Application& application,
                                         const std::string& domain, const LocalNode& local,
                                         EarlierProbes& earlier);

/// Returns the problem that `scrimplb apps` shows for the application, if the state of its site is
/// `at_least` or worse.
[[nodiscard]] Problem listed_problem(const service::Application& application,
                                     const NodeClient& node, admin::SiteState at_least);

}  // namespace scrimp::app

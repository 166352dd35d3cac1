// Gathers the facts from which plan::judge_site() decides whether visitors get a site.
#pragma once

#include <string>

#include "admin/views/answers.h"
#include "app/commands/node_client.h"
#include "plan/sites/site_verdict.h"

namespace scrimp::app {

/// Asks the node and the balancers about the application, and sends a request through each proxy.
/// With `orders_certificate`, the balancers order a missing certificate immediately.
[[nodiscard]] plan::SiteProbe probe_site(const service::Application& application,
                                         const std::string& domain, const NodeClient& node,
                                         bool orders_certificate);

/// Returns the problem that `scrimplb apps` shows for the application, if the state of its site is
/// `at_least` or worse.
[[nodiscard]] Problem listed_problem(const service::Application& application,
                                     const NodeClient& node, admin::SiteState at_least);

}  // namespace scrimp::app

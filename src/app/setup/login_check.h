// Has the balancers ask an application's login service about an anonymous visitor.
#pragma once

#include <string>

#include "app/commands/node_client.h"
#include "base/result.h"
#include "service/application/application.h"

namespace scrimp::app {

/// Fails, with cause and remedy, only if the login service admits an anonymous request. The
/// application need not be announced yet. `domain`, as it is announced, is checked first, then the
/// application's other domains. Succeeds if there is no login, or if the node, the balancers or the
/// service do not answer, which takes up to four seconds.
[[nodiscard]] Result<void> check_login(const service::Application& application,
                                       const std::string& domain, const NodeClient& node);

}  // namespace scrimp::app

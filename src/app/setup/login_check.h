// Asks the balancers what a change does to logins: whether one admits everybody, and whether other
// sites lose their login service.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "app/commands/node_client.h"
#include "app/setup/command_options.h"
#include "base/result.h"
#include "plan/sites/application_file.h"
#include "service/application/application.h"

namespace scrimp::app {

/// Fails, with cause and remedy, only if the login service admits an anonymous request. The
/// application need not be announced yet. `domain`, as it is announced, is checked first, then the
/// application's other domains. Succeeds if there is no login, or if the node, the balancers or the
/// service do not answer, which takes up to four seconds.
[[nodiscard]] Result<void> check_login(const service::Application& application,
                                       const std::string& domain, const NodeClient& node);

/// For `serve --force`: turns `auth-check` off wherever it is not set and check_login() fails, and
/// reports that.
void accept_open_logins(plan::ApplicationFile& file, const std::string& domain,
                        const NodeClient& node, const CommandOptions& command);

/// Finds the sites that a command has closed by changing their login service. This is the fallback
/// for balancers that cannot evaluate a plan in advance.
class LoginServiceWatch {
  public:
    /// Before the change. `names`: of the applications that change. `node` must outlive it.
    LoginServiceWatch(const NodeClient& node, std::string domain, std::set<std::string> names);

    /// Call this after the balancers serve the change. The sentences are like those of
    /// plan::Review::lost_logins. The list is empty if the balancers do not respond.
    [[nodiscard]] std::vector<std::string> lost_logins() const;

  private:
    /// A site for each of those services that is missing.
    [[nodiscard]] std::map<std::string, std::string> missing() const;

    const NodeClient& node_;
    std::string domain_;
    std::set<std::string> names_;
    std::map<std::string, std::string> before_;
};

}  // namespace scrimp::app

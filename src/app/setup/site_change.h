// Changes the files of a site, for `serve`, `set` and `unset`: checks each as the node will read
// it, writes it, and takes it back if the change fails.
#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <vector>

#include "app/setup/command_options.h"
#include "app/setup/managed_file.h"
#include "app/setup/serve.h"
#include "app/setup/site.h"
#include "service/routing/overruled.h"

namespace scrimp::app {

struct SiteChange {
    ManagedFile file;
    std::string text;
    std::vector<service::Application> before{};  ///< Those of the file's applications that change.
    std::vector<service::Application> after{};
};

/// Fails unless the node can use `contents` beside the other files of `all`.
[[nodiscard]] Result<SiteChange> plan_change(const ManagedFile& file, const Json& contents,
                                             const std::vector<LocalApplication>& all);

/// "basic-auth of vault.example" for each guard that a site has in `before` and lacks in `after`.
[[nodiscard]] std::vector<std::string> dropped_guards(
    const std::vector<service::Application>& before,
    const std::vector<service::Application>& after);

/// Writes the files and returns what `await` does. With --print it only prints them. After a
/// failure the earlier files are put back, unless the change adds a guard. A new file stays,
/// unless its login admits everybody or it takes the login service from other sites.
[[nodiscard]] Result<int> apply_changes(std::span<const SiteChange> changes,
                                        const std::string& domain, const LocalNode& node,
                                        const CommandOptions& command,
                                        const std::function<Result<int>()>& await);

/// An option of this machine that visitors do not get.
struct Overruled {
    service::OverruledOption option;
    std::string sentence;  ///< With the cause and the remedy.
};

/// Each option comes once.
[[nodiscard]] std::vector<Overruled> find_overruled(const std::vector<admin::SiteReport>& reports,
                                                    const std::string& domain);

/// The group of the node's socket, whose files it may read. Fails if the node does not run.
[[nodiscard]] Result<gid_t> group_of(const NodeClient& node);

}  // namespace scrimp::app

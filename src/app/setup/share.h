// `scrimplb share` and `scrimplb unshare`: create, list and end the links to a site.
#pragma once

#include <string>
#include <vector>

#include "app/setup/command_options.h"
#include "app/setup/local_node.h"
#include "service/input/site.h"

namespace scrimp::app {

struct ShareRequest {
    service::Site site;
    std::string name{};
    Duration lifetime{};  ///< Zero means that the link does not expire.
    bool makes_private = false;
};

/// Each function returns the exit status. `made` receives the URL of a new link.
[[nodiscard]] Result<int> share(const ShareRequest& request, const LocalNode& node,
                                const CommandOptions& command,
                                void (*made)(const std::string& url));
[[nodiscard]] Result<int> unshare(const service::Site& site, const std::vector<std::string>& names,
                                  const LocalNode& node, const CommandOptions& command);
[[nodiscard]] Result<int> print_links(const service::Site& site, const LocalNode& node,
                                      bool as_json);

}  // namespace scrimp::app

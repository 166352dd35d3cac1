// `scrimplb set` and `scrimplb unset`: change some options of a site on this machine, and keep the
// rest. A path within a site gets an entry in `path-options` (app/config/path_options.h).
#pragma once

#include <string>
#include <vector>

#include "app/setup/command_options.h"
#include "app/setup/serve.h"
#include "base/result.h"
#include "text/json.h"

namespace scrimp::app {

/// The change that `set KEY VALUE…` stands for, as an object. KEY=VALUE is understood too.
[[nodiscard]] Result<Json> keys_to_set(const std::string& typed_key, std::vector<std::string> words,
                                       const std::string& site = "");
/// Likewise for `unset KEY…`. Each value is null.
[[nodiscard]] Result<Json> keys_to_unset(const std::vector<std::string>& words);

/// `site`: as site_keys() returns it; its domain may be an application's name. Returns the exit
/// status. If other backends outvote the change, it fails, and the file keeps it.
[[nodiscard]] Result<int> set_options(const Json& site, const Json& keys, const LocalNode& node,
                                      const CommandOptions& command);

}  // namespace scrimp::app

// Completes the engine's containers by what defines their middlewares and snippets: the old proxy's
// files, the operator's, and containers that are removed. Removing the old proxy is the last step
// of a move, so its definitions are kept in a file.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "plan/containers/container.h"

namespace scrimp::app {

/// The results of plan::store_definitions(), by plan::stored_key_of().
using KeptDefinitions = std::map<std::string, plan::Labels>;

/// Updates `kept`. `given`: the operator's file or folder, which need not exist.
[[nodiscard]] std::vector<plan::Container> with_definitions(std::vector<plan::Container> containers,
                                                            const std::string& given,
                                                            KeptDefinitions& kept);

/// Empty if there is no such file.
[[nodiscard]] Result<KeptDefinitions> read_definitions(const std::string& path);
/// Only its owner may read it.
[[nodiscard]] Result<void> write_definitions(const std::string& path, const KeptDefinitions& kept);

}  // namespace scrimp::app

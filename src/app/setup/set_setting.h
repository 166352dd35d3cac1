// `scrimplb set KEY VALUE` and `unset KEY`: change one setting in the node's main file.
#pragma once

#include <string>
#include <vector>

#include "app/setup/arguments.h"
#include "app/setup/local_node.h"
#include "text/key_spec.h"

namespace scrimp::app {

struct NodeSetting {
    std::vector<std::string> path;  ///< Its sections, then its key.
    KeySpec spec;
};

/// Outer keys come first.
[[nodiscard]] std::vector<NodeSetting> all_settings();

/// `typed` is a key, perhaps after its sections and dots. Of equal keys the outermost counts.
[[nodiscard]] Result<NodeSetting> find_setting(const std::string& typed);

/// Checks the changed file, writes it, and reloads or restarts the node. If the node or a site then
/// fails, the file is put back. `words` are the typed value; without any the key is removed,
/// unless `edit` changes entries of its list.
[[nodiscard]] Result<void> set_setting(const NodeSetting& named,
                                       const std::vector<std::string>& words, const LocalNode& node,
                                       const CommandOptions& command, const TypedEdit& edit = {});

}  // namespace scrimp::app

// This machine's node, for the commands that change its files.
#pragma once

#include <sys/types.h>

#include <optional>

#include "app/commands/node_client.h"
#include "app/config/config.h"
#include "app/setup/command_options.h"
#include "base/result.h"
#include "runtime/host/files.h"

namespace scrimp::app {

struct LocalNode {
    Config config;  ///< From the main file alone.
    NodeClient client;

    /// Waits until no other command reads, changes and writes the node's files, and reports that it
    /// waits. Returns no lock if the command changes nothing, or if the node has no folder for
    /// applications.
    [[nodiscard]] Result<std::optional<runtime::EditLock>> lock_files(
        const CommandOptions& command) const;

    [[nodiscard]] bool is_running() const { return client.get("/healthz").has_value(); }

    /// The group of the node's socket, whose files the node may read. Fails if it is not running.
    [[nodiscard]] Result<gid_t> group() const;
};

}  // namespace scrimp::app

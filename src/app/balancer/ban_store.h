// Writes the bans of single addresses to where they apply without a reload: the folder that the
// proxy tests (proxy/generator/ban_files.h), and the firewall (admin/reach/ban_rules.h).
//
// The firewall's script is kept beside the folder, and scrimplb-boot loads it after a reboot. The
// root helper runs these functions for the node. It accepts only addresses, and takes the ports
// from the text that it has installed itself. Every call blocks.
//
// Cost: O(n log n) for n bans, for each call.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "base/endpoint.h"
#include "base/result.h"

namespace scrimp {
class StructFields;
}

namespace scrimp::app {

struct StoredBans {
    bool has_files = false;
    bool has_rules = false;        ///< The firewall's table is loaded.
    std::string firewall_error{};  ///< Why the table does not cover all TCP and UDP sites.
};
void visit_fields(StructFields& json, StoredBans& stored);

/// Returns the path of the firewall's script, which exists only while the table is needed.
[[nodiscard]] std::string ban_rules_path(std::string_view target);

/// Replaces all bans, and waits until they are on the disk. `program` is the proxy's. Without
/// addresses, the folder and the table are removed. After a failure, earlier bans may remain.
[[nodiscard]] Result<StoredBans> store_bans(const std::string& target, const std::string& program,
                                            std::span<const Endpoint> addresses);

/// Extends the table to the new ports of the text `next`, before the proxy opens them. A failure is
/// reported by the store_bans() that follows each rollout.
void prepare_ban_rules(const std::string& target, const std::string& program,
                       std::string_view installed, std::string_view next);

}  // namespace scrimp::app

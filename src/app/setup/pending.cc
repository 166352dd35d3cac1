#include "app/setup/pending.h"

#include "plan/sites/waiting.h"

namespace scrimp::app {

Result<int> leave_pending(const Error& reason, const NodeClient& node,
                          const CommandOptions& command) {
    if (!command.allows_pending || !node.get("/healthz")) return tl::unexpected(reason);
    command.report("pending", plan::pending_text(reason));
    return exit_unconfirmed;
}

}  // namespace scrimp::app

#include "app/setup/pending.h"

#include "problems/problem.h"

namespace scrimp::app {

Result<int> leave_pending(const Error& reason, const NodeClient& node,
                          const CommandOptions& command) {
    if (!command.allows_pending || !node.get("/healthz")) return tl::unexpected(reason);
    command.report("pending",
                   join_sentences(as_sentence(reason.message),
                                  "The configuration is saved and the node keeps "
                                  "trying. To check the result, run `scrimplb status`."));
    return exit_unconfirmed;
}

}  // namespace scrimp::app

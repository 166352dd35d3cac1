#include "app/setup/name_steps.h"

#include <algorithm>
#include <optional>

#include "app/cluster/name_conflicts.h"
#include "app/config/layout.h"
#include "app/config/made_name.h"
#include "app/setup/invitation.h"
#include "runtime/host/scoped_user.h"

namespace scrimp::app {
namespace {

Error permanent_conflict_error(const NameStatus& status, const Config& config) {
    const std::string fix =
        config.is_named
            ? "Change or remove node-name in " + config.path + ", and run this command again"
            : "Restart Scrimp LB on the machine that should change its name: systemctl restart "
              "scrimplb";
    return {"another machine (" + status.contested_by + ") is also called " + status.name + ". " +
            fix};
}

}  // namespace

Result<void> write_name(const SetupChange& change) {
    const std::string& name = change.plan.name;
    if (name.empty()) return {};
    // The folder belongs to the daemon, so root does not write there. With --run, this process
    // becomes the daemon.
    std::optional<runtime::ScopedUser> as_daemon;
    if (!change.options.runs) as_daemon.emplace(*runtime::user_named(packaged::user));
    const std::string& host = change.facts.names.host;
    const std::string& directory = change.config.state_dir;
    return name == host ? remove_made_name(directory) : keep_made_name(directory, host, name);
}

bool is_name_contested(const NodeClient& node) {
    const auto status = node.view<NameStatus>("/v1/name");
    return status && !status->contested_by.empty();
}

Result<std::string> await_unique_name(const Config& config, const NodeClient& node,
                                      const CommandOptions& command) {
    // Machines that cannot reach each other, as behind the tunnel, need longer to be sure.
    CommandOptions patient = command;
    patient.timeout += NameConflicts::hidden_after + NameConflicts::ask_again;
    NameStatus settled;
    const Result<void> ended = patient.retry([&]() -> Result<void> {
        // A node hears of a conflict together with the balancers, so they are read first.
        const auto balancers = living_balancers(node).value_or(std::vector<KnownBalancer>());
        const bool has_joined = !std::ranges::all_of(balancers, &KnownBalancer::is_self);
        const auto status = has_joined ? node.post<NameStatus>("/v1/name", "{}")
                                       : node.view<NameStatus>("/v1/name");
        if (!status) return tl::unexpected(status.error());
        settled = *status;
        if (settled.is_permanent) return {};
        if (!settled.contested_by.empty()) {
            return fail("another machine (" + settled.contested_by + ") seems to be called " +
                        settled.name + " too, and the node has not resolved that yet");
        }
        return has_joined ? Result<void>()
                          : fail("the node has not rejoined the cluster as " + settled.name);
    });
    if (!ended) return tl::unexpected(ended.error());
    if (settled.is_permanent) return tl::unexpected(permanent_conflict_error(settled, config));
    return settled.name;
}

}  // namespace scrimp::app

// Turns the edits of a plan into file texts, and checks each text as the node will read it.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "app/config/application_files.h"
#include "app/setup/machine_facts.h"
#include "app/setup/managed_file.h"
#include "plan/sites/site_plan.h"

namespace scrimp::app {

/// The change of one file.
struct SiteChange {
    plan::FileEdit::Action action;
    ManagedFile file;
    std::string text{};                          ///< Empty if the file is removed.
    std::vector<service::Application> before{};  ///< All applications of the file.
    std::vector<service::Application> after{};

    [[nodiscard]] bool changes_file() const {
        return action == plan::FileEdit::Action::Remove || !file.has_text(text);
    }
};

/// The applications that the node would read from this file. The error begins with a key.
[[nodiscard]] Result<ApplicationList> read_planned_file(const plan::ApplicationFile& file);

/// Fails unless the node can use each new file beside the machine's other files.
[[nodiscard]] Result<std::vector<SiteChange>> prepare_changes(const plan::SitePlan& plan,
                                                              const MachineState& machine);

/// Whether one of the files has the site before the changes.
[[nodiscard]] bool is_served_before(std::span<const SiteChange> changes,
                                    const service::SiteKey& site);

/// The guards that the changes remove from their own files, as "basic-auth of vault.example". The
/// option changes `known` apply before, and `recorded` too afterwards. Lifted bans are listed too.
[[nodiscard]] std::vector<std::string> dropped_guards(
    std::span<const SiteChange> changes, const service::SiteMemory& known = {},
    std::span<const service::OptionChange> recorded = {});

}  // namespace scrimp::app

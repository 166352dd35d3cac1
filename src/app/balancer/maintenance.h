// What the operator of a balancer has taken out of service here. The Registry applies it, and a
// file keeps it across restarts. Maintenance that a backend announces itself is in
// app/backend/backend.h.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "app/state/state_files.h"
#include "base/result.h"

namespace scrimp::service {
class Registry;
}

namespace scrimp::app {

class BalancerMaintenance {
  public:
    using Said = std::function<void(const Result<std::string>& sentence)>;

    /// `registry` must outlive this object. It immediately gets the maintenance saved before this
    /// start. `files` writes into the state directory.
    BalancerMaintenance(runtime::FileThread& files, const std::string& state_directory,
                        const std::string& node_name, service::Registry& registry);

    /// Stops traffic to `target` from the next table on, or allows it again as the backend
    /// announces itself. `said` gets a sentence for the operator once that is saved too. It gets an
    /// error if no such backend or application is known, and also if the change could not be saved,
    /// but then it is in force and is saved later. With `is_known` the target is not checked: the
    /// machine is offline, or another balancer has it in maintenance.
    void set(bool on, const service::MaintenanceTarget& target, const std::string& reason,
             bool is_known, const Said& said);
    /// Takes another balancer's change, whether its target is known here or not.
    void take(bool on, const service::MaintenanceTarget& target, const std::string& reason);
    [[nodiscard]] const service::MaintenanceList& said() const { return list_; }

  private:
    [[nodiscard]] Result<void> must_be_known(const service::MaintenanceTarget& target) const;

    runtime::FileThread& files_;
    service::Registry& registry_;
    OperatorFile file_;
    service::MaintenanceList list_;
};

/// A warning for the operator who takes `target` out of service. Lists the applications that have
/// no backend left in the present table, or no healthy one. Empty if there are none.
[[nodiscard]] std::string applications_left_without_backend(
    const service::Registry& registry, const service::MaintenanceTarget& target);

}  // namespace scrimp::app

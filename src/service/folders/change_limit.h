// Limits the reloads that the files of a served folder can cause. A burst of changes applies at
// once, and each further change waits for a pause.
#pragma once

#include <map>
#include <set>
#include <string>

#include "base/time.h"
#include "service/folders/folder_plan.h"

namespace scrimp::service {

class FolderChangeLimit {
  public:
    static constexpr int burst = 20;
    static constexpr Duration pause = std::chrono::minutes{1};

    /// Replaces each plan of `next` that must wait with the one in `current`. A site that the owner
    /// has changed is new in `next`, and so never waits.
    void apply(Instant now, const FolderPlans& current, FolderPlans& next);
    /// Returns the folders whose change had to wait in the latest call of apply().
    [[nodiscard]] const std::set<std::string>& postponed() const { return postponed_; }

  private:
    std::map<std::string, Instant> paid_until_;  ///< Each change of a folder adds a pause.
    std::set<std::string> postponed_;
};

}  // namespace scrimp::service

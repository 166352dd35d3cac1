// Keeps the proxy's knowledge of the served folders (service/folders/folder_access.h) up to date.
#pragma once

#include <functional>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "admin/reach/baseline.h"
#include "app/config/folder_survey.h"
#include "runtime/host/file_thread.h"
#include "service/folders/change_limit.h"
#include "service/table/routing_table.h"

namespace scrimp::app {

/// The loop must not run on after this object is destroyed.
class FolderAccessWatch {
  public:
    /// `changed` is called when access_for() may return another result.
    FolderAccessWatch(boost::asio::io_context& loop, bool has_pcre, std::function<void()> changed);

    /// Call before the loop runs. The baseline remembers the FolderMemory.
    void use_baseline(admin::Baseline& baseline, std::function<void()> changed);
    /// The memory of these applications' folders is kept while they have no route.
    void set_configured(const std::vector<service::Application>& applications);
    /// Watches the table's folders from now on. Returns null until they have been read.
    [[nodiscard]] const service::FolderAccessMap* access_for(const service::RoutingTable& table);
    [[nodiscard]] std::vector<Problem> problems() const;

  private:
    [[nodiscard]] FolderMemory recall() const;
    void remember(const FolderMemory& memory);
    void keep_memory(Instant now);
    void check();
    bool take_plans(SurveyedFolders found);

    std::function<void()> changed_;
    admin::Baseline* baseline_ = nullptr;
    std::function<void()> baseline_changed_;
    std::set<std::string> configured_;
    service::FolderSites sites_;
    bool is_awaited_ = false;  ///< `access_` is not yet that of `sites_`.
    bool is_running_ = false;
    service::FolderPlans plans_;
    service::FolderAccessMap access_;
    service::FolderChangeLimit limit_;
    std::shared_ptr<FolderSurvey> survey_;  ///< Only `thread_` uses it.
    runtime::FileThread thread_;
    runtime::DeadlineTimer timer_;
    runtime::DeadlineTimer memory_timer_;
};

}  // namespace scrimp::app

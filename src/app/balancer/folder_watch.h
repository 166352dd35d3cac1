// Watches the folders that the proxy serves, so that `scrimplb status` reports one that is gone,
// unreadable, or emptied by a failed build.
//
// The daemon does not run as the proxy's user, and its sandbox hides /home and /tmp. A folder that
// the daemon cannot inspect is never reported.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "admin/reach/baseline.h"
#include "problems/problem.h"
#include "runtime/host/file_thread.h"
#include "service/table/routing_table.h"

namespace scrimp::app {

/// The loop must not run on after this object is destroyed.
class FolderWatch {
  public:
    FolderWatch(boost::asio::io_context& loop, std::string proxy_program);

    /// Call before the loop runs. The baseline remembers which folders have had an index.
    void use_baseline(admin::Baseline& baseline, std::function<void()> changed);
    /// Replaces the watched folders with those of the table.
    void watch(const service::RoutingTable& table);
    /// Returns one problem for each application whose folder cannot be served. Its subject is the
    /// name of the application.
    [[nodiscard]] std::vector<Problem> problems() const;

  private:
    [[nodiscard]] std::set<std::string> folders() const;
    void check();

    /// The site to name in a command, by the application's name and folder.
    std::map<std::pair<std::string, std::string>, std::string> sites_;
    struct FolderState {
        std::string unreadable{};  ///< The path that the proxy cannot read.
        bool is_missing = false;
        bool has_index = false;
        bool has_files = false;  ///< At its top. Hidden files do not count.
    };
    using BrokenFolders = std::map<std::string, FolderState>;
    void handle_states(BrokenFolders states);

    admin::Baseline* baseline_ = nullptr;
    std::function<void()> baseline_changed_;
    std::string proxy_program_;
    BrokenFolders suspected_;  ///< The result of the latest check.
    BrokenFolders broken_;  ///< Two checks in a row found these. A deployment may replace a folder.
    bool is_active_ = false;  ///< A check is scheduled or running.
    runtime::FileThread thread_;
    runtime::DeadlineTimer timer_;
};

}  // namespace scrimp::app

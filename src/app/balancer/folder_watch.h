// Watches the folders that the proxy serves, so that `scrimplb status` reports one that is gone.
//
// The daemon does not run as the proxy's user, and its sandbox hides /home and /tmp. A folder that
// the daemon cannot inspect is never reported.
#pragma once

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "problems/problem.h"
#include "runtime/host/file_thread.h"
#include "service/routing/routing_table.h"

namespace scrimp::app {

/// The loop must not run on after this object is destroyed.
class FolderWatch {
  public:
    explicit FolderWatch(boost::asio::io_context& loop);

    /// Replaces the watched folders with those of the table.
    void watch(const service::RoutingTable& table);
    /// Returns one problem for each application whose folder is missing. Its subject is the name of
    /// the application.
    [[nodiscard]] std::vector<Problem> problems() const;

  private:
    void check();

    /// The site to name in a command, by the application's name and folder.
    std::map<std::pair<std::string, std::string>, std::string> sites_;
    std::set<std::string> suspected_;  ///< The folders that the latest check did not find.
    /// The folders that two checks in a row did not find. A deployment may replace a folder.
    std::set<std::string> missing_;
    bool is_active_ = false;  ///< A check is scheduled or running.
    runtime::FileThread thread_;
    runtime::DeadlineTimer timer_;
};

}  // namespace scrimp::app

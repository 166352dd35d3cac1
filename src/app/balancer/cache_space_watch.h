// Stops the proxy from storing copies and PHP's responses while its disk is nearly full. It would
// otherwise break off each response that it fails to store.
#pragma once

#include <set>
#include <string>

#include <boost/asio/io_context.hpp>

#include "problems/problem.h"
#include "proxy/generator/generator.h"
#include "runtime/host/file_thread.h"
#include "runtime/loop/timer.h"

namespace scrimp::app {

/// The loop must not run on after this object is destroyed.
class CacheSpaceWatch {
  public:
    CacheSpaceWatch(boost::asio::io_context& loop, runtime::FileThread& files,
                    proxy::CacheFiles paths);

    /// Only the folders that the table's caches and PHP sites use are checked.
    void handle_table(const service::RoutingTable& table);
    [[nodiscard]] const Problem& problem() const { return problem_; }

  private:
    void check();

    runtime::FileThread& files_;
    proxy::CacheFiles paths_;
    std::set<std::string> folders_;
    Problem problem_;
    runtime::DeadlineTimer timer_;
};

}  // namespace scrimp::app

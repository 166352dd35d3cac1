// Follows the proxy's workers across reloads, including those that another program has caused.
//
// It notices whether the current workers have the handover module, counts the old ones, warns
// before their connections are ended, and ends overdue ones that need too much memory.
//
// Cost: one file of /proc every five seconds. All processes are searched only after a reload, and
// at growing intervals while old workers exist.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>

#include <boost/asio/io_context.hpp>

#include "app/balancer/proxy_files.h"
#include "app/engines/common/engine.h"
#include "runtime/host/file_thread.h"
#include "runtime/loop/timer.h"

namespace scrimp::app {

/// The loop must not run on after this object is destroyed.
class WorkerWatch {
  public:
    struct Found {
        CurrentWorker current{};
        proxy::OldWorkers old_workers{};
        Problem warning{};  ///< See Engine::find_ending_connections().
    };

    /// `handover_found` receives RenderOptions::has_handover whenever there are new workers.
    WorkerWatch(boost::asio::io_context& loop, runtime::FileThread& files, const Config& config,
                std::function<void(bool)> handover_found);

    [[nodiscard]] const Found& found() const { return found_; }

  private:
    void look(Instant now);
    void take(Found found);
    void end_overdue_workers();

    runtime::FileThread& files_;
    const Engine* engine_;
    CheckRequest paths_;
    std::uint16_t port_;
    ProxyFiles proxy_;
    std::function<void(bool)> handover_found_;
    Found found_;
    Instant reloaded_at_;
    Instant count_at_{};
    Instant warned_until_{};
    bool has_failed_to_end_ = false;
    runtime::DeadlineTimer timer_;
};

}  // namespace scrimp::app

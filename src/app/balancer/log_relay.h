// Copies the proxy's log lines from spools in memory to its log files, so that a stalled disk costs
// log lines instead of requests. See app/engines/nginx/log_links.h.
//
// The event loop reads the spools, and a thread writes the files. Lines are lost, and counted, only
// if a write fails, or if the disk has been behind for a while and a spool is full. The proxy
// still buffers its lines, so the cost is one more copy of each.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "app/balancer/proxy_files.h"
#include "runtime/host/file_thread.h"
#include "runtime/host/log_spool.h"

namespace scrimp::app {

/// The loop must not run on after this object is destroyed.
class LogRelay {
  public:
    LogRelay(boost::asio::io_context& loop, ProxyFiles files);

    /// Call when the proxy has loaded a configuration.
    void handle_reload();
    /// Lets the proxy write its files itself, and copies the remaining lines. Calls `then` when
    /// that is done, or when the disk has not responded in time.
    void stop(std::function<void()> then);

    [[nodiscard]] std::uint64_t lost_lines() const { return lost_lines_; }
    [[nodiscard]] std::vector<Problem> problems() const;

  private:
    struct Log {
        DivertedLog files;
        runtime::LogSpool spool;
    };
    struct Written;
    enum class Stage : std::uint8_t { Running, Restoring, Draining, Stopped };

    void tick(Instant now);
    void divert();
    void handle_diverted(const Result<std::vector<DivertedLog>>& diverted);
    void copy();
    void handle_written(const Written& written);
    [[nodiscard]] bool has_backlog() const;
    void drop_excess();
    void count_lost(std::uint64_t lines, const std::string& cause);
    void finish();

    ProxyFiles files_;
    runtime::FileThread thread_;
    std::vector<Log> logs_;
    Stage stage_ = Stage::Running;
    bool is_busy_ = false;     ///< Whether the thread is opening or writing the files.
    Instant caught_up_at_{};   ///< When a tick last found the thread idle.
    Instant divert_at_{};      ///< When the files are opened again.
    Instant reopen_at_{};      ///< Before this, a moved file is not opened again.
    Duration divert_pause_{};  ///< The pause after the last failure to open them.
    std::uint64_t lost_lines_ = 0;
    std::optional<Problem> loss_;
    Instant loss_ends_at_{};
    std::function<void()> stopped_;
    runtime::DeadlineTimer timer_;
    runtime::DeadlineTimer stop_timer_;
};

}  // namespace scrimp::app

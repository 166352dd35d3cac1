// Carries out the actions of a proxy::Rollout: it writes files, runs commands and queries the
// running proxy. It decides nothing.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include <boost/asio/io_context.hpp>

#include "base/result.h"
#include "base/time.h"
#include "proxy/rollout/rollout.h"
#include "runtime/host/command.h"
#include "runtime/host/file_thread.h"
#include "runtime/host/files.h"
#include "runtime/http/client.h"
#include "runtime/loop/timer.h"

namespace scrimp::runtime {

// Sends one line to a program's Unix socket and reads until the program closes the connection. This
// queries and changes the running proxy without a reload. Time and size are limited.

/// A larger answer is an error. HAProxy describes a server in some hundred bytes, and none of our
/// backends has ten thousand servers.
inline constexpr std::size_t line_answer_bytes_max = std::size_t{2} << 20;

class UnixRequest {
  public:
    using Done = std::function<void(Result<std::string>)>;

    /// `done` is called once, from the loop, within `timeout`, and may destroy the UnixRequest.
    /// The error names the socket.
    UnixRequest(boost::asio::io_context& loop, const std::string& socket_path,
                const std::string& line, Duration timeout, Done done);
    /// Cancels the request; `done` is not called any more.
    ~UnixRequest();
    UnixRequest(const UnixRequest&) = delete;
    UnixRequest& operator=(const UnixRequest&) = delete;

  private:
    struct Exchange;
    std::shared_ptr<Exchange> exchange_;
};

/// The timeout for asking the local proxy which generation it serves.
inline constexpr Duration generation_answer_longest = std::chrono::seconds{1};
/// The timeout for the proxy's runtime socket, which it serves between two turns of its event loop.
inline constexpr Duration runtime_answer_longest = std::chrono::seconds{2};

/// Called from the loop.
struct RolloutCallbacks {
    std::function<void(const proxy::RolloutEnded&)> ended;
    std::function<void(const proxy::RolloutNotice&)> noticed;
    /// Runs in the thread of the files.
    std::function<proxy::OldWorkers()> count_old_workers;
    /// Runs before a file is swapped in, in the thread of the files. If it fails, the swap fails.
    /// May be null.
    std::function<Result<void>(const proxy::SwapFile&)> before_swap = nullptr;
    /// The readers of the files that are written for the proxy.
    std::function<FileReaders()> readers = [] { return owner_only; };
    /// The file that the proxy reads, if a helper installs it; empty: the one that is swapped in.
    std::string installed_path = {};
    /// See proxy::CountOldWorkers::reclaims_memory. Runs in the thread of the files; may be null.
    std::function<Result<void>()> reclaim_memory = nullptr;
};

/// Whether another program or a person has changed a text that we wrote. The generation in its
/// comment tells, so a text without one counts as unchanged.
[[nodiscard]] bool is_edited(std::string_view text);

/// The loop must not run on after the driver is destroyed.
class RolloutDriver {
  public:
    /// `rollout` must outlive the driver. Others may read it, but only the driver may change it.
    /// `files` writes what the proxy reads; a step that needs a file waits until it is on disk.
    RolloutDriver(boost::asio::io_context& loop, proxy::Rollout& rollout, FileThread& files,
                  RolloutCallbacks callbacks);
    /// With a thread of its own for the files.
    RolloutDriver(boost::asio::io_context& loop, proxy::Rollout& rollout,
                  RolloutCallbacks callbacks);

    void handle_table(const service::RoutingTable& table);
    void handle_shared_table(std::shared_ptr<const service::RoutingTable> table);
    void handle_certificates(std::shared_ptr<const proxy::Certificates> certificates);
    void handle_pin(std::string generation, std::string text);
    void handle_unpin();
    void handle_recheck();

    /// Whether a file, a command or a query is under way.
    [[nodiscard]] bool busy() const { return works_ || command_ || question_ || runtime_question_; }
    /// The text written last in this rollout; null if it wrote none, and between rollouts.
    [[nodiscard]] const std::shared_ptr<const std::string>& written() const { return written_; }
    /// Starts nothing new from now on. Calls `then` once, when nothing is under way: at once, or
    /// later from the loop. Commands under way keep their own timeouts.
    void stop(std::function<void()> then);

  private:
    /// `files` may be null.
    RolloutDriver(boost::asio::io_context& loop, proxy::Rollout& rollout, FileThread* files,
                  RolloutCallbacks callbacks);
    void run_actions();
    void perform(const proxy::RolloutAction& action);
    /// Finishes the action in flight with what `task` returns. The task sets `notice`, if anything
    /// is to be logged.
    void work(std::function<Result<std::string>()> task,
              const std::shared_ptr<const std::string>& notice = nullptr);
    void write(const proxy::WriteFile& file);
    void swap(const proxy::SwapFile& swap);
    void run(const proxy::RunCommand& run);
    void ask(const proxy::AskGeneration& ask);
    void ask(const proxy::AskRuntime& ask);
    void count_old_workers(bool reclaims_memory);
    void finish(const Result<std::string>& outcome);

    boost::asio::io_context& loop_;
    proxy::Rollout& rollout_;
    std::unique_ptr<FileThread> own_files_;  ///< Null if the caller has a thread for them.
    FileThread& files_;
    RolloutCallbacks callbacks_;
    FileThread printer_;
    DeadlineTimer timer_;
    std::unique_ptr<Command> command_;
    std::unique_ptr<HttpGet> question_;
    std::unique_ptr<UnixRequest> runtime_question_;
    std::shared_ptr<const std::string> written_;
    bool works_ = false;  ///< The thread of the files.
    std::function<void()> stopped_;
    bool stopping_ = false;
};

}  // namespace scrimp::runtime

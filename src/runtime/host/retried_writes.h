// Replaces files in the background, and retries each failed write until the file is stored.
//
// Only the latest text of a file is kept, so a full or hanging disk does not build up a queue.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <string>

#include <boost/asio/io_context.hpp>

#include "base/result.h"
#include "base/time.h"
#include "runtime/loop/timer.h"

namespace scrimp::runtime {

class FileThread;

/// Use FileThread::writes(). A pending retry keeps the loop running.
class RetriedWrites {
  public:
    using Written = std::function<void(const Result<void>&)>;

    static constexpr Duration retry_interval = std::chrono::seconds{2};

    RetriedWrites(boost::asio::io_context& loop, FileThread& thread);

    /// Replaces `path` as replace_file() does. `observer` is called from the loop after every
    /// attempt to write this text. A text that is superseded before its turn is never written.
    void replace(const std::string& path, std::string text, Written observer = nullptr);
    /// Calls `done` once: when the latest text of `path` is stored, which may be before this
    /// returns, or when another attempt has failed or taken longer than file_answer_longest.
    void flush(const std::string& path, Written done);
    /// Repeats all failed writes now.
    void retry();
    [[nodiscard]] bool is_writing() const;
    /// Why a file is not stored; empty unless the last attempt to write a file has failed.
    [[nodiscard]] std::string error() const;
    /// Logs a failed write to this disk. Until a file is stored again, only the first failure is a
    /// warning, because a full disk fails them all.
    void log_failure(const std::string& sentence);

  private:
    struct UnsavedFile {
        std::shared_ptr<const std::string> text;
        Written observer;
        std::string error;  ///< Why the last attempt failed; empty if it did not.
        bool is_writing = false;
        bool needs_attempt = false;  ///< True if another attempt must follow the running one.
    };

    void attempt(const std::string& path, UnsavedFile& file);
    void handle_written(const std::string& path, const Result<void>& written);
    void await_attempts(const std::string& path, int attempts, Written done);

    FileThread& thread_;
    std::map<std::string, UnsavedFile> unsaved_;  ///< By path.
    bool has_warned_ = false;
    DeadlineTimer retry_timer_;
};

}  // namespace scrimp::runtime

// Reads and writes files in a thread of its own, one piece of work after the other, so that a disk
// that hangs does not stop the event loop.
//
// Nobody can break off a call that waits for a disk. So a caller may limit how long it waits for
// the outcome, and the end of a FileThread waits for nothing: a thread that hangs is left to
// itself. The work therefore owns all that it uses. It must not log, since the log belongs to the
// thread of the loop.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <type_traits>
#include <utility>

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>

#include "base/result.h"
#include "base/time.h"
#include "problems/problem.h"
#include "runtime/loop/timer.h"

namespace scrimp::runtime {

/// How long an operator waits for a file to be written before the answer is that the disk hangs.
inline constexpr Duration file_answer_longest = std::chrono::seconds{10};

class RetriedWrites;

/// The loop must not run on after the thread's owner is destroyed.
class FileThread {
  public:
    /// Far more than the files of a node: only requests during a hang come near it.
    static constexpr std::size_t waiting_max = 100;
    /// A disk that needs as long for one piece of work is reported. Healthy ones need milliseconds.
    static constexpr Duration told_after = std::chrono::seconds{5};
    /// A disk that is always slow is not reported each time.
    static constexpr Duration told_again_after = std::chrono::minutes{10};

    /// For the log: `place` is what may hang, for example "the disk with /srv", and `meanwhile`
    /// says what that leads to. The thread starts with the first work. If there can be none, that
    /// is logged, and the loop does the work itself.
    FileThread(boost::asio::io_context& loop, std::string place, std::string meanwhile,
               std::size_t queue_max = waiting_max);
    ~FileThread();
    FileThread(const FileThread&) = delete;
    FileThread& operator=(const FileThread&) = delete;

    /// Does `work`, which returns a Result, after all that was given before. Then calls `done` with
    /// the outcome, from the loop. `done` gets an error instead if `longest` passes first, which
    /// does not end the work, if `queue_max` pieces wait already, or if the work throws.
    template <class Work, class Answer = std::invoke_result_t<Work>>
    void run(Work work, std::type_identity_t<std::function<void(Answer)>> done,
             std::optional<Duration> longest = std::nullopt) {
        add([work =
                 std::move(work)]() mutable -> Outcome { return std::make_shared<Answer>(work()); },
            [done = std::move(done)](const Outcome& outcome, const std::string& refusal) {
                if (!outcome) return done(fail(refusal));
                done(std::move(*std::static_pointer_cast<Answer>(outcome)));
            },
            longest);
    }

    /// Replaces files in this thread, and retries the writes that fail.
    [[nodiscard]] RetriedWrites& writes() { return *writes_; }

    /// Retries the failed writes() once. Calls `then` when that and all work given before is done,
    /// perhaps before this returns.
    void finish(std::function<void()> then);
    /// Returns a problem while the disk hangs or a file is unsaved.
    [[nodiscard]] Problem problem() const;

  private:
    using Outcome = std::shared_ptr<void>;
    using Task = std::function<Outcome()>;
    /// Without an outcome, `refusal` says why.
    using Done = std::function<void(const Outcome& outcome, const std::string& refusal)>;
    struct Shared;
    struct Awaited {
        Done done;  ///< Null once it was called.
        std::unique_ptr<DeadlineTimer> patience{};
    };

    static Outcome outcome_of(const Task& task);
    void start();
    void add(Task task, Done done, std::optional<Duration> longest);
    void refuse(Done done);
    void handle_done(std::uint64_t number, const Outcome& outcome);
    void report_hang();
    static void run_all(const std::shared_ptr<Shared>& shared);

    boost::asio::io_context& loop_;
    std::string place_;
    std::string meanwhile_;
    std::size_t queue_max_;
    std::shared_ptr<Shared> shared_;
    std::map<std::uint64_t, Awaited> awaited_;  ///< By number, in the order of the work.
    std::uint64_t last_ = 0;
    Instant begun_{};  ///< When the first of `awaited_` had its turn.
    bool has_started_ = false;
    bool hangs_ = false;
    bool is_told_ = false;  ///< Whether the present hang is in the log.
    Instant told_until_{};  ///< Further hangs are not logged before.
    DeadlineTimer slow_;
    /// Keeps the loop running while work is awaited.
    std::optional<boost::asio::executor_work_guard<boost::asio::io_context::executor_type>> guard_;
    std::unique_ptr<RetriedWrites> writes_;
};

// Starts a thread for work that may hang, beside the thread of the event loop.

/// `run` must own all that it uses, since nobody waits for the thread. Signals stay with the other
/// threads. Throws std::system_error if there can be no thread.
void start_thread(std::function<void()> run);

}  // namespace scrimp::runtime

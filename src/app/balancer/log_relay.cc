#include "app/balancer/log_relay.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <thread>
#include <utility>

#include "base/backoff.h"
#include "problems/node_kinds.h"
#include "runtime/host/log.h"

namespace scrimp::app {
namespace {

using runtime::LogSpool;

constexpr Duration relay_pause = std::chrono::milliseconds{200};
/// About 10,000 lines. Two spools must fit into /run, which has 45 MB on a machine of 512 MB.
constexpr std::int64_t spool_bytes_max = 4 << 20;
/// A healthy disk catches up with any burst within this time.
constexpr Duration relay_lag_max = std::chrono::seconds{2};
/// The files are opened again after the longest pause even without a failure, because the operator
/// may have moved the error log.
constexpr Backoff divert_backoff{std::chrono::seconds{1}, std::chrono::minutes{10}};
constexpr Duration loss_reported_for = std::chrono::minutes{1};
/// The time that the proxy's workers need to flush their buffers and reopen the logs.
constexpr Duration worker_reopen_time = std::chrono::milliseconds{50};
constexpr Duration relay_stop_longest = std::chrono::seconds{2};

std::uint64_t count_log_lines(std::string_view text) {
    return static_cast<std::uint64_t>(std::ranges::count(text, '\n'));
}

/// Returns true if logrotate or the operator has moved or deleted the open file.
bool was_moved(const DivertedLog& log) {
    struct stat opened{};
    struct stat named{};
    if (::fstat(log.file->number(), &opened) != 0 || opened.st_nlink == 0) return true;
    if (::stat(log.path.c_str(), &named) != 0) return errno == ENOENT;
    return named.st_ino != opened.st_ino;
}

}  // namespace

struct LogRelay::Written {
    std::uint64_t lost_lines = 0;
    std::string error{};
    bool was_moved = false;

    void append(const DivertedLog& log, std::string_view lines) {
        while (!lines.empty()) {
            const ssize_t put = ::write(log.file->number(), lines.data(), lines.size());
            if (put <= 0) {
                error = log.path + " cannot be written: " + std::strerror(errno);
                lost_lines += count_log_lines(lines);
                return;
            }
            lines.remove_prefix(static_cast<std::size_t>(put));
        }
    }
};

LogRelay::LogRelay(boost::asio::io_context& loop, ProxyFiles files)
    : files_(std::move(files)),
      thread_(loop, "the disk with the proxy's logs", "log lines are delayed or lost"),
      timer_(loop, [this](Instant now) { tick(now); }),
      stop_timer_(loop, [this](Instant) { finish(); }) {
    handle_reload();
}

void LogRelay::handle_reload() {
    if (!files_.diverts_logs() || !logs_.empty() || stage_ != Stage::Running) return;
    divert_at_ = runtime::now();
    divert_pause_ = {};
    timer_.arm(divert_at_);
}

void LogRelay::tick(Instant now) {
    timer_.arm(now + relay_pause);
    if (is_busy_) {
        if (now - caught_up_at_ > relay_lag_max) drop_excess();
        return;
    }
    caught_up_at_ = now;
    // The root helper may be slow to respond, so a busy log is not interrupted.
    now >= divert_at_ && !has_backlog() ? divert() : copy();
}

void LogRelay::divert() {
    is_busy_ = true;
    thread_.run([files = files_] { return files.divert_logs(); },
                [this](const auto& diverted) { handle_diverted(diverted); });
}

void LogRelay::handle_diverted(const Result<std::vector<DivertedLog>>& diverted) {
    const Instant now = runtime::now();
    is_busy_ = false;
    if (diverted) {
        logs_.clear();
        for (const DivertedLog& log : *diverted) logs_.push_back({log, LogSpool(log.spool)});
    } else {
        runtime::log_debug("cannot divert the proxy's logs: " + diverted.error().message);
    }
    divert_pause_ = diverted ? Duration() : divert_backoff.after(divert_pause_);
    divert_at_ = now + (diverted ? divert_backoff.longest : divert_pause_);
    if (stage_ != Stage::Running) return;
    timer_.arm(logs_.empty() ? divert_at_ : now + relay_pause);
    copy();
}

void LogRelay::copy() {
    std::vector<std::pair<Log, LogSpool::Batch>> batches;
    for (Log& log : logs_) {
        LogSpool::Batch batch = log.spool.take();
        if (!batch.lines.empty()) batches.emplace_back(log, std::move(batch));
    }
    if (batches.empty()) {
        if (stage_ == Stage::Draining) finish();
        return;
    }
    is_busy_ = true;
    // If opening the files again does not help, lines are appended to the moved file.
    const bool can_reopen = stage_ == Stage::Running && runtime::now() >= reopen_at_;
    thread_.run(
        [batches = std::move(batches), can_reopen] {
            Written written;
            const auto is_moved = [](const auto& each) { return was_moved(each.first.files); };
            written.was_moved = can_reopen && std::ranges::any_of(batches, is_moved);
            if (written.was_moved) return Result<Written>(written);
            for (const auto& [log, batch] : batches) {
                written.append(log.files, batch.lines);
                log.spool.free(batch);
            }
            return Result<Written>(written);
        },
        [this](const Result<Written>& written) { handle_written(written.value_or(Written())); });
}

void LogRelay::handle_written(const Written& written) {
    is_busy_ = false;
    count_lost(written.lost_lines, written.error);
    if (written.was_moved) {
        // The batches were not freed, so they are taken again.
        for (Log& log : logs_) log.spool = LogSpool(log.files.spool);
        reopen_at_ = runtime::now() + divert_backoff.after(divert_pause_);
        if (stage_ == Stage::Running) divert();
        return;
    }
    if (stage_ == Stage::Draining) return copy();
    if (stage_ == Stage::Running && has_backlog()) copy();
}

bool LogRelay::has_backlog() const {
    return std::ranges::any_of(logs_, [](const Log& log) {
        return log.spool.waiting_bytes() >= LogSpool::batch_bytes_max / 2;
    });
}

void LogRelay::drop_excess() {
    for (Log& log : logs_) {
        while (log.spool.waiting_bytes() > spool_bytes_max) {
            const LogSpool::Batch batch = log.spool.take();
            if (batch.lines.empty()) break;
            log.spool.free(batch);
            count_lost(count_log_lines(batch.lines),
                       "the disk with " + log.files.path + " is stalled or too slow");
        }
    }
}

void LogRelay::count_lost(std::uint64_t lines, const std::string& cause) {
    if (lines == 0) return;
    lost_lines_ += lines;
    loss_ = Problem{&problems::disk_failing, "the proxy's logs",
                    "Log lines are lost, because " + as_sentence(cause),
                    "Check the disk with `df -h` and `dmesg`."};
    const Instant now = runtime::now();
    if (now >= loss_ends_at_) runtime::log_warning(loss_->text());
    loss_ends_at_ = now + loss_reported_for;
}

std::vector<Problem> LogRelay::problems() const {
    if (loss_ && runtime::now() < loss_ends_at_) return {*loss_};
    Problem stall = thread_.problem();
    if (!stall || logs_.empty()) return {};
    return {std::move(stall)};
}

void LogRelay::stop(std::function<void()> then) {
    timer_.arm(never);
    const bool was_running = std::exchange(stage_, Stage::Restoring) == Stage::Running;
    if (!was_running || (logs_.empty() && !is_busy_)) return then();
    stopped_ = std::move(then);
    stop_timer_.arm(runtime::now() + relay_stop_longest);
    if (!is_busy_) copy();
    thread_.run(
        [files = files_] {
            const Result<void> restored = files.restore_logs();
            std::this_thread::sleep_for(worker_reopen_time);
            return restored;
        },
        [this](const Result<void>& restored) {
            if (stage_ != Stage::Restoring) return;
            if (!restored)
                runtime::log_debug("cannot restore the proxy's logs: " + restored.error().message);
            stage_ = Stage::Draining;
            copy();
        });
}

void LogRelay::finish() {
    stage_ = Stage::Stopped;
    stop_timer_.arm(never);
    if (stopped_) std::exchange(stopped_, nullptr)();
}

}  // namespace scrimp::app

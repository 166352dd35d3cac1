#include "runtime/host/file_thread.h"

#include <condition_variable>
#include <csignal>
#include <deque>
#include <exception>
#include <mutex>
#include <system_error>
#include <thread>
#include <utility>

#include <boost/asio/post.hpp>

#include "problems/node_kinds.h"
#include "runtime/host/log.h"
#include "runtime/host/retried_writes.h"
#include "runtime/loop/timer.h"
#include "text/text_format.h"

namespace scrimp::runtime {
namespace {

/// A write that ends may start the next one for the same file, which must end too.
void await_queued_work(FileThread& thread, std::function<void()> then) {
    thread.run([] { return Result<void>(); },
               [&thread, then = std::move(then)](const Result<void>& reached) {
                   const bool has_more = reached && thread.writes().is_writing();
                   if (has_more) return await_queued_work(thread, then);
                   then();
               });
}

}  // namespace

struct FileThread::Shared {
    std::mutex mutex;  ///< Never held while work is done.
    std::condition_variable changed;
    std::deque<std::pair<std::uint64_t, Task>> waiting;
    boost::asio::io_context* loop = nullptr;  ///< Null if there is no thread, or no owner any more.
    FileThread* owner = nullptr;              ///< For the thread of the loop only.
};

FileThread::FileThread(boost::asio::io_context& loop, std::string place, std::string meanwhile,
                       std::size_t queue_max)
    : loop_(loop),
      place_(std::move(place)),
      meanwhile_(std::move(meanwhile)),
      queue_max_(queue_max),
      shared_(std::make_shared<Shared>()),
      slow_(loop, [this](Instant) { report_hang(); }),
      writes_(std::make_unique<RetriedWrites>(loop, *this)) {
    shared_->owner = this;
}

FileThread::~FileThread() {
    shared_->owner = nullptr;
    const std::lock_guard turn(shared_->mutex);
    shared_->loop = nullptr;
    shared_->changed.notify_all();
}

/// Returns null if the task throws.
FileThread::Outcome FileThread::outcome_of(const Task& task) {
    try {
        return task();
    } catch (const std::exception&) {
        return nullptr;
    }
}

void FileThread::start() {
    has_started_ = true;
    shared_->loop = &loop_;
    try {
        start_thread([shared = shared_] { run_all(shared); });
    } catch (const std::system_error& error) {
        shared_->loop = nullptr;
        log_warning("cannot start a thread for " + place_ + ": " + error.what() +
                    "; the node blocks whenever that hangs");
    }
}

void FileThread::run_all(const std::shared_ptr<Shared>& shared) {
    std::unique_lock turn(shared->mutex);
    for (;;) {
        shared->changed.wait(turn,
                             [&] { return !shared->waiting.empty() || shared->loop == nullptr; });
        if (shared->waiting.empty()) return;
        const std::uint64_t number = shared->waiting.front().first;
        Task task = std::move(shared->waiting.front().second);
        shared->waiting.pop_front();
        turn.unlock();
        Outcome outcome = outcome_of(task);
        task = nullptr;
        turn.lock();
        if (shared->loop == nullptr) continue;
        boost::asio::post(*shared->loop, [shared, number, outcome = std::move(outcome)] {
            if (shared->owner != nullptr) shared->owner->handle_done(number, outcome);
        });
    }
}

void FileThread::add(Task task, Done done, std::optional<Duration> longest) {
    if (!has_started_) start();
    if (awaited_.size() >= queue_max_) return refuse(std::move(done));
    if (awaited_.empty()) {
        begun_ = now();
        slow_.arm(begun_ + told_after);
        guard_.emplace(loop_.get_executor());
    }
    const std::uint64_t number = ++last_;
    Awaited& awaited = awaited_[number];
    awaited.done = std::move(done);
    if (shared_->loop == nullptr) {
        boost::asio::post(loop_, [shared = shared_, number, outcome = outcome_of(task)] {
            if (shared->owner != nullptr) shared->owner->handle_done(number, outcome);
        });
        return;
    }
    if (longest) {
        awaited.patience = std::make_unique<DeadlineTimer>(loop_, [this, number](Instant) {
            refuse(std::exchange(awaited_.at(number).done, nullptr));
        });
        awaited.patience->arm(now() + *longest);
    }
    const std::lock_guard turn(shared_->mutex);
    shared_->waiting.emplace_back(number, std::move(task));
    shared_->changed.notify_all();
}

void FileThread::finish(std::function<void()> then) {
    writes_->retry();
    if (awaited_.empty()) return then();
    await_queued_work(*this, std::move(then));
}

void FileThread::refuse(Done done) {
    boost::asio::post(
        loop_, [shared = shared_, done = std::move(done), why = place_ + " does not answer"] {
            if (shared->owner != nullptr) done(nullptr, why);
        });
}

void FileThread::handle_done(std::uint64_t number, const Outcome& outcome) {
    const auto ended = awaited_.extract(number);
    const Instant when = now();
    if (std::exchange(hangs_, false) && is_told_) {
        log_warning(place_ + " has answered after " + rough_text(when - begun_));
    }
    begun_ = when;
    slow_.arm(awaited_.empty() ? never : when + told_after);
    if (awaited_.empty()) guard_.reset();
    const std::string error =
        outcome ? "" : "work on " + place_ + " failed because of a bug in Scrimp LB";
    if (!outcome) log_error(error);
    if (ended.mapped().done) ended.mapped().done(outcome, error);
}

void FileThread::report_hang() {
    hangs_ = true;
    is_told_ = now() >= told_until_;
    if (!is_told_) return;
    told_until_ = now() + told_again_after;
    log_warning(problem().text());
}

Problem FileThread::problem() const {
    if (hangs_) {
        return {&problems::disk_failing, place_,
                "There is no response from " + place_ + ", so " + meanwhile_ + ".",
                "Check the disk or the network file system, for example with `dmesg`."};
    }
    const std::string error = writes_->error();
    if (error.empty()) return {};
    return {
        &problems::disk_failing, place_,
        "A file is not saved, so " + meanwhile_ + ": " + as_sentence(error),
        "Free some disk space or make the directory writable; the write is retried automatically."};
}

void start_thread(std::function<void()> run) {
    // A new thread inherits the mask.
    sigset_t all;
    sigset_t before;
    sigfillset(&all);
    ::pthread_sigmask(SIG_SETMASK, &all, &before);
    try {
        std::thread(std::move(run)).detach();
    } catch (...) {
        ::pthread_sigmask(SIG_SETMASK, &before, nullptr);
        throw;
    }
    ::pthread_sigmask(SIG_SETMASK, &before, nullptr);
}

}  // namespace scrimp::runtime

#include "runtime/host/retried_writes.h"

#include <algorithm>
#include <utility>

#include "runtime/host/file_thread.h"
#include "runtime/host/files.h"
#include "runtime/host/log.h"

namespace scrimp::runtime {

RetriedWrites::RetriedWrites(boost::asio::io_context& loop, FileThread& thread)
    : thread_(thread), retry_timer_(loop, [this](Instant) { retry(); }) {}

void RetriedWrites::replace(const std::string& path, std::string text, Written observer) {
    UnsavedFile& file = unsaved_[path];
    file.text = std::make_shared<const std::string>(std::move(text));
    file.observer = std::move(observer);
    attempt(path, file);
}

void RetriedWrites::flush(const std::string& path, Written done) {
    const auto found = unsaved_.find(path);
    if (found == unsaved_.end()) return done({});
    UnsavedFile& file = found->second;
    if (!file.error.empty()) attempt(path, file);
    await_attempts(path, file.needs_attempt ? 2 : 1, std::move(done));
}

void RetriedWrites::retry() {
    for (auto& [path, file] : unsaved_) {
        if (!file.error.empty()) attempt(path, file);
    }
}

bool RetriedWrites::is_writing() const {
    return std::ranges::any_of(unsaved_, [](const auto& each) { return each.second.is_writing; });
}

std::string RetriedWrites::error() const {
    for (const auto& [path, file] : unsaved_) {
        if (!file.error.empty()) return file.error;
    }
    return "";
}

void RetriedWrites::log_failure(const std::string& sentence) {
    std::exchange(has_warned_, true) ? log_info(sentence) : log_warning(sentence);
}

void RetriedWrites::attempt(const std::string& path, UnsavedFile& file) {
    file.needs_attempt = std::exchange(file.is_writing, true);
    if (file.needs_attempt) return;
    thread_.run([path, text = file.text] { return replace_file(path, *text); },
                [this, path, observer = file.observer](const Result<void>& written) {
                    handle_written(path, written);
                    if (observer) observer(written);
                });
}

void RetriedWrites::handle_written(const std::string& path, const Result<void>& written) {
    UnsavedFile& file = unsaved_.at(path);
    if (!written && file.error.empty()) {
        log_failure(written.error().message + "; the write is retried until it succeeds");
    } else if (written && !file.error.empty()) {
        log_info(path + " is stored again");
    }
    if (written) has_warned_ = false;
    file.error = written ? "" : written.error().message;
    file.is_writing = false;
    if (file.needs_attempt) return attempt(path, file);
    if (!written) return retry_timer_.arm(now() + retry_interval);
    unsaved_.erase(path);
    if (unsaved_.empty()) retry_timer_.arm(never);
}

/// The thread works in order, so an empty task ends after the attempt that is running.
void RetriedWrites::await_attempts(const std::string& path, int attempts, Written done) {
    thread_.run([] { return Result<void>(); },
                [this, path, attempts, done = std::move(done)](const Result<void>& reached) {
                    if (!reached) return done(reached);
                    const auto found = unsaved_.find(path);
                    if (found == unsaved_.end()) return done({});
                    if (attempts > 1) return await_attempts(path, attempts - 1, done);
                    const std::string error = found->second.error;
                    done(error.empty() ? Result<void>() : fail(error));
                },
                file_answer_longest);
}

}  // namespace scrimp::runtime

#include "runtime/host/log.h"

#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <cerrno>
#include <chrono>
#include <condition_variable>
#include <memory>
#include <mutex>
#include <system_error>
#include <utility>

#include <fmt/format.h>

#include "base/assert.h"
#include "base/backoff.h"
#include "base/unescape.h"
#include "runtime/host/file_thread.h"
#include "runtime/loop/timer.h"
#include "text/dates.h"

namespace scrimp::runtime {
namespace {

/// A buffer that a burst has left larger than this is given back.
constexpr std::size_t kept_bytes_max = std::size_t{64} * 1024;

/// Another process may have made the descriptor non-blocking, since the two share its flags.
bool may_write_again(int descriptor) {
    if (errno == EINTR) return true;
    if (errno != EAGAIN) return false;
    pollfd watched{.fd = descriptor, .events = POLLOUT, .revents = 0};
    return ::poll(&watched, 1, -1) >= 0 || errno == EINTR;
}

/// There is nowhere to report an error, so the rest of the text is lost.
void write_to_descriptor(int descriptor, std::string_view text) {
    while (!text.empty()) {
        const ssize_t put = ::write(descriptor, text.data(), text.size());
        if (put < 0 && !may_write_again(descriptor)) return;
        if (put > 0) text.remove_prefix(static_cast<std::size_t>(put));
    }
}

}  // namespace

struct LineWriter::Shared {
    Shared(int to, Note of) : descriptor(to), note(std::move(of)) {}

    [[nodiscard]] bool is_idle() const { return waiting.empty() && left_out == 0 && !writing; }

    const int descriptor;
    const Note note;
    std::mutex mutex;  ///< Never held during a write.
    std::condition_variable changed;
    std::string waiting;
    std::uint64_t left_out = 0;
    bool writing = false;
    bool closed = false;
};

LineWriter::LineWriter(int descriptor, Note note)
    : shared_(std::make_shared<Shared>(descriptor, std::move(note))) {
    start_thread([shared = shared_] { run(shared); });
}

LineWriter::~LineWriter() {
    const std::lock_guard turn(shared_->mutex);
    shared_->closed = true;
    shared_->changed.notify_all();
}

void LineWriter::write(std::string_view line) {
    const std::lock_guard turn(shared_->mutex);
    if (shared_->left_out > 0 || shared_->waiting.size() + line.size() > waiting_bytes_max) {
        ++shared_->left_out;
        return;
    }
    shared_->waiting += line;
    shared_->changed.notify_all();
}

bool LineWriter::flush(Duration longest) {
    std::unique_lock turn(shared_->mutex);
    return shared_->changed.wait_for(turn, longest, [this] { return shared_->is_idle(); });
}

void LineWriter::run(const std::shared_ptr<Shared>& shared) {
    std::string lines;
    std::unique_lock turn(shared->mutex);
    for (;;) {
        shared->changed.wait(turn, [&] { return !shared->is_idle() || shared->closed; });
        if (shared->is_idle()) return;
        std::swap(lines, shared->waiting);
        const std::uint64_t left_out = std::exchange(shared->left_out, 0);
        shared->writing = true;
        turn.unlock();
        write_to_descriptor(shared->descriptor, lines);
        if (left_out > 0) write_to_descriptor(shared->descriptor, shared->note(left_out));
        lines.clear();
        if (lines.capacity() > kept_bytes_max) lines.shrink_to_fit();
        turn.lock();
        shared->writing = false;
        shared->changed.notify_all();
    }
}

namespace {

/// Long enough for a reader that is slow, and short for a process that ends.
constexpr Duration log_flush_timeout = std::chrono::seconds{1};

std::atomic<LogLevel> lowest_written = LogLevel::Info;

std::string stamped_line(LogLevel level, std::string_view text) {
    constexpr std::array names{"debug", "info", "warning", "error"};
    const auto milliseconds =
        std::chrono::system_clock::now().time_since_epoch() / std::chrono::milliseconds{1};
    std::string time = rfc3339(milliseconds / 1000);
    time.pop_back();
    return fmt::format("{}.{:03}Z {} {}\n", time, milliseconds % 1000,
                       names.at(static_cast<std::size_t>(level)), text);
}

std::string note_of(std::uint64_t left_out) {
    return stamped_line(LogLevel::Warning,
                        fmt::format("log: {} lines were left out because standard error was not "
                                    "being read; scrimplb events shows recent events",
                                    left_out));
}

/// Null while callers write their own lines. It is never destroyed, because a destructor may log.
LineWriter* background_writer = nullptr;

/// Never destroyed, for the same reason.
EventListener& listener() {
    static EventListener& one = *new EventListener;
    return one;
}

void append_escaped(std::string& out, unsigned char byte) {
    constexpr std::string_view digits = "0123456789abcdef";
    switch (byte) {
        case '\n':
            out += "\\n";
            break;
        case '\r':
            out += "\\r";
            break;
        case '\t':
            out += "\\t";
            break;
        default:
            out += "\\x";
            out += digits[byte >> 4];
            out += digits[byte & 15];
    }
}

}  // namespace

void set_log_level(LogLevel level) {
    lowest_written = level;
}

void write_log_in_background() {
    SCRIMP_ASSERT(background_writer == nullptr);
    try {
        background_writer = new LineWriter(STDERR_FILENO, note_of);
    } catch (const std::system_error& error) {
        return log_warning(std::string("log: cannot start its thread: ") + error.what() +
                           "; the node blocks whenever standard error is not read");
    }
    before_abort(flush_log);
}

void flush_log() {
    if (background_writer != nullptr) background_writer->flush(log_flush_timeout);
}

void set_log_listener(LogListener given) {
    if (!given) return set_event_listener({});
    set_event_listener([given = std::move(given)](LogLevel level, std::string_view line,
                                                  const EventFields&) { given(level, line); });
}

void set_event_listener(EventListener given) {
    listener() = std::move(given);
}

void log_event(LogLevel level, std::string_view line, EventFields fields) {
    const bool written = level >= lowest_written;
    const bool told = level != LogLevel::Debug && listener();
    if (!written && !told) return;
    const std::string safe = escape_line(unescaped(line));
    if (written && background_writer != nullptr) {
        background_writer->write(stamped_line(level, safe));
    } else if (written) {
        write_to_descriptor(STDERR_FILENO, stamped_line(level, safe));
    }
    for (EventField& field : fields) field.value = escape_line(unescaped(field.value));
    if (told) listener()(level, safe, std::move(fields));
}

void log_line(LogLevel level, std::string_view line) {
    log_event(level, line, {});
}
void log_debug(std::string_view line) {
    log_line(LogLevel::Debug, line);
}
void log_info(std::string_view line) {
    log_line(LogLevel::Info, line);
}
void log_warning(std::string_view line) {
    log_line(LogLevel::Warning, line);
}
void log_error(std::string_view line) {
    log_line(LogLevel::Error, line);
}

std::string escape_line(std::string_view text) {
    std::string out;
    out.reserve(std::min(text.size(), log_line_bytes_max));
    for (std::size_t i = 0; i < text.size(); ++i) {
        if (out.size() >= log_line_bytes_max) {
            out += " (cut)";
            break;
        }
        const auto byte = static_cast<unsigned char>(text[i]);
        const auto next =
            i + 1 < text.size() ? static_cast<unsigned char>(text[i + 1]) : std::uint8_t{0};
        if (byte == 0xc2 && next >= 0x80 && next < 0xa0) {
            // C1 control characters, U+0080 to U+009F: some terminals obey them as they obey ESC.
            append_escaped(out, byte);
            append_escaped(out, next);
            ++i;
        } else if (byte < 0x20 || byte == 0x7f) {
            append_escaped(out, byte);
        } else {
            out += static_cast<char>(byte);
        }
    }
    return out;
}

void LineBudget::info(std::string_view line, EventFields fields) {
    if (admit()) log_event(LogLevel::Info, line, std::move(fields));
}

void LineBudget::warning(std::string_view line, EventFields fields) {
    if (admit()) log_event(LogLevel::Warning, line, std::move(fields));
}

bool LineBudget::admit() {
    if (!take(now())) return false;
    if (const std::uint64_t left_out = take_left_out(); left_out != 0) {
        log_warning("log rate limit: " + std::to_string(left_out) + " lines were left out");
    }
    return true;
}

bool LineBudget::take(Instant when) {
    const auto quiet = std::chrono::duration<double>(when - refilled_at_);
    tokens_ = std::min(burst, tokens_ + quiet.count() * lines_per_second);
    refilled_at_ = when;
    if (tokens_ < 1) {
        ++left_out_;
        return false;
    }
    tokens_ -= 1;
    return true;
}

std::uint64_t LineBudget::take_left_out() {
    return std::exchange(left_out_, 0);
}

RepeatedLines::RepeatedLines(boost::asio::io_context& loop, Write write)
    : write_(std::move(write)), timer_(loop, [this](Instant now) { handle_deadline(now); }) {}

void RepeatedLines::report(Instant now, const std::string& subject, LogLevel level,
                           const std::string& line) {
    std::erase_if(subjects_, [now](const auto& each) {
        return each.second.due == never && now - each.second.changed_at >= each.second.distance;
    });
    // The limit bounds the memory and the scan above when many machines change within a minute.
    constexpr std::size_t subjects_max = 1024;
    if (subjects_.size() >= subjects_max && !subjects_.contains(subject))
        return write_(level, line);
    Subject& known = subjects_[subject];
    known.changed_at = now;
    if (known.due == never && known.told < told_at_once) {
        ++known.told;
        return write_(level, line);
    }
    if (known.due == never) known.due = now + known.distance;
    ++known.changes;
    known.level = level;
    known.latest = line;
    timer_.arm(next_deadline());
}

void RepeatedLines::handle_deadline(Instant now) {
    for (auto& [name, subject] : subjects_) {
        if (now < subject.due) continue;
        subject.due = never;
        subject.distance = Backoff{distance_min, distance_max}.after(subject.distance);
        const std::size_t changes = std::exchange(subject.changes, 0);
        std::string line = std::exchange(subject.latest, {});
        if (changes > 1) line += " (" + std::to_string(changes) + " changes since the last line)";
        write_(subject.level, line);
    }
    timer_.arm(next_deadline());
}

Instant RepeatedLines::next_deadline() const {
    Instant next = never;
    for (const auto& [name, subject] : subjects_) next = std::min(next, subject.due);
    return next;
}

}  // namespace scrimp::runtime

// The log for the operator: one line per event, to standard error, for example
//
//   2026-11-23T05:06:07.123Z info member joined: web-1 at 10.0.0.7:9999
//
// Times are UTC. Text from peers cannot break a line: control characters are escaped and long lines
// are cut. LineBudget limits the events that a peer can cause, so that a hostile peer cannot fill
// the disk. Single packets are never logged.
//
// A node writes its log in the background, by a LineWriter: a pipe that nobody reads must not stop
// it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include <boost/asio/io_context.hpp>

#include "base/event_fields.h"
#include "base/time.h"
#include "runtime/loop/timer.h"

namespace scrimp::runtime {

// Writes lines to a descriptor without blocking the caller: a thread of its own writes, and may
// hang for as long as nobody reads a pipe or a disk does not answer.
//
// Lines wait in a buffer meanwhile. Once it is full, further lines are left out and counted until
// all that waits is written. A note with their number then takes their place.

class LineWriter {
  public:
    /// Several thousand lines: more than a cluster of hundreds causes when it starts.
    static constexpr std::size_t waiting_bytes_max = std::size_t{512} * 1024;

    /// Returns the line that stands for so many lines left out. Called by the thread.
    using Note = std::function<std::string(std::uint64_t left_out)>;

    /// `descriptor` must stay open. Throws std::system_error if there can be no thread.
    LineWriter(int descriptor, Note note);
    /// Waits for nothing. A thread that hangs is left to itself, with a buffer that it owns.
    ~LineWriter();
    LineWriter(const LineWriter&) = delete;
    LineWriter& operator=(const LineWriter&) = delete;

    /// `line` ends with a line break.
    void write(std::string_view line);
    /// Waits until all lines are written, at most `longest`. Returns whether they are.
    bool flush(Duration longest);

  private:
    struct Shared;
    static void run(const std::shared_ptr<Shared>& shared);

    std::shared_ptr<Shared> shared_;
};

enum class LogLevel : std::uint8_t { Debug, Info, Warning, Error };

/// Lines below `level` are left out; the default is Info.
void set_log_level(LogLevel level);

/// From now on a line is written by another thread, and the caller never waits for it. Lines that
/// find no room are left out and counted. Call it once.
void write_log_in_background();
/// Waits until all lines are written, but no longer than a moment. Call it before the process ends.
void flush_log();

void log_event(LogLevel level, std::string_view line, EventFields fields);
void log_line(LogLevel level, std::string_view line);
void log_debug(std::string_view line);
void log_info(std::string_view line);
void log_warning(std::string_view line);
void log_error(std::string_view line);

/// Receives each line from Info up, escaped as it is written, even if the log level leaves it out
/// of standard error. It must not log itself. There is one listener; an empty one removes it.
using LogListener = std::function<void(LogLevel, std::string_view)>;
void set_log_listener(LogListener listener);
/// The same with the fields of each line, which are escaped too.
using EventListener = std::function<void(LogLevel, std::string_view, EventFields)>;
void set_event_listener(EventListener listener);

/// Longer lines are cut. The useful part of an error from a proxy's check fits.
inline constexpr std::size_t log_line_bytes_max = 4096;

/// Makes `text` one line: control characters (C0, DEL, and C1 in UTF-8) become escapes, and it is
/// cut at log_line_bytes_max. Escaping is idempotent, so parts may be escaped already.
[[nodiscard]] std::string escape_line(std::string_view text);

/// A token bucket for log lines. Lines over the limit are counted, and the count is logged before
/// the next line that passes.
class LineBudget {
  public:
    /// The burst lets a cluster of hundreds start and be logged completely. After that, ten lines a
    /// second is as much as a person can follow.
    static constexpr double burst = 500;
    static constexpr double lines_per_second = 10;

    /// Writes the line if the budget allows, after a line with the number left out before it.
    void info(std::string_view line, EventFields fields = {});
    void warning(std::string_view line, EventFields fields = {});

    [[nodiscard]] bool take(Instant when);
    /// How many lines were refused since the last call.
    [[nodiscard]] std::uint64_t take_left_out();

  private:
    [[nodiscard]] bool admit();

    double tokens_ = burst;
    Instant refilled_at_{};
    std::uint64_t left_out_ = 0;
};

// Log lines about something that changes again and again, such as an application in a restart loop.
//
// The first changes are logged at once. Further ones are counted, and the latest is logged with
// their number: after a minute, then at twice the distance each time. So the log always has the
// present state, and a night of restarts takes a dozen lines.

class RepeatedLines {
  public:
    static constexpr std::size_t told_at_once = 6;
    static constexpr Duration distance_min = std::chrono::minutes{1};
    static constexpr Duration distance_max = std::chrono::hours{1};

    using Write = std::function<void(LogLevel, const std::string&)>;

    /// The loop must not run after this object is destroyed.
    RepeatedLines(boost::asio::io_context& loop, Write write);

    /// `subject` is what the line is about. A subject that was quiet for the distance between its
    /// lines starts over.
    void report(Instant now, const std::string& subject, LogLevel level, const std::string& line);
    /// Writes the lines that are due.
    void handle_deadline(Instant now);
    [[nodiscard]] Instant next_deadline() const;

  private:
    struct Subject {
        std::size_t told = 0;
        Instant changed_at{};
        Duration distance = distance_min;
        Instant due = never;      ///< When `latest` is written.
        std::size_t changes = 0;  ///< Since the last line.
        LogLevel level{};
        std::string latest;
    };

    Write write_;
    std::map<std::string, Subject> subjects_;
    DeadlineTimer timer_;
};

}  // namespace scrimp::runtime

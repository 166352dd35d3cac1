// Reports that something in a directory has changed, by inotify(7).
//
// Every directory on the path is watched for the next name on that path, symbolic links included.
// The path is resolved again when one of these names changes, so the directory may be removed,
// renamed, replaced behind a symbolic link or created later. The callback does not say what
// changed: the listener reads the directory again, so an overflowed event queue does no harm. A
// burst of events causes one call.
//
// The path is resolved in the thread that reads the directory, since its disk may hang. Each time a
// new event queue replaces the old one, so no event is lost in between.
//
// Limits: a file counts as changed when it is closed or renamed, not while it is held open and
// written to. Edits in place of a symbolic link's target elsewhere, and changes that another host
// makes on a network file system, are not noticed.
// Cost: one descriptor and some ten watches; no work without events.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>

#include "base/result.h"
#include "runtime/host/file_thread.h"
#include "runtime/loop/timer.h"

namespace scrimp::runtime {

struct WatchTimes {
    /// How long there must be no event before a change is reported: several files are often written
    /// together.
    Duration quiet = std::chrono::milliseconds{200};
    /// The longest delay of a report in a directory where events never stop.
    Duration longest = std::chrono::seconds{2};
    /// Replaces `quiet` while every changed file is whole: closed, or renamed into place. A file
    /// that is gone is not, since editors remove a file before they write it anew. For files that
    /// mean something alone, unlike a certificate and its key.
    std::optional<Duration> quiet_when_whole{};
};

class DirectoryWatch {
  public:
    /// The most path components that are resolved, those of symbolic links included. The kernel
    /// follows 40 links at most, and real paths are much shorter than the rest.
    static constexpr std::size_t steps_max = 128;

    /// `changed` is called on the loop, which must not run on after the watch is destroyed. `files`
    /// must outlive the watch. What the listener reads by `files` after a call of watch() is read
    /// once the watch has begun.
    DirectoryWatch(boost::asio::io_context& loop, FileThread& files, std::function<void()> changed,
                   WatchTimes times = {});
    ~DirectoryWatch();

    /// Gets an error if the kernel refuses a watch.
    using Begun = std::function<void(const Result<void>&)>;

    /// Watches the directory at `path`, which need not exist, instead of the previous one; an empty
    /// path stops watching. Also watches the entries of each directory in `others`. For those only
    /// the directory and its name in the parent are watched, not the whole path. Without a watch of
    /// `path` nothing is watched; without one of `others` the rest is. `begun` is called later,
    /// unless watch() is called again before.
    void watch(const std::string& path, std::vector<std::string> others, Begun begun);

  private:
    class Walk;
    struct Queue;
    struct ChangedFile {
        bool is_new = false;
        bool is_whole = true;
    };

    void walk(Begun begun);
    void take(Walk& walk);
    void receive(const std::shared_ptr<Queue>& queue);
    void handle_events(const Queue& queue, std::size_t size);
    void note_file(const std::string& name, std::uint32_t mask);
    void note_change();

    boost::asio::io_context& loop_;
    FileThread& files_;
    DeadlineTimer settled_;
    std::function<void()> changed_;
    WatchTimes times_;
    std::string path_;
    std::vector<std::string> others_;
    std::uint64_t number_ = 0;  ///< Of the latest call of watch().
    bool walks_ = false;        ///< The path is being resolved.
    std::shared_ptr<Queue> queue_;
    Instant first_change_ = never;
    std::map<std::string, ChangedFile> changed_files_;  ///< Since the last report.
};

// Reports when this machine gains or loses an address (container bridge, VPN, DHCP lease). It costs
// nothing between changes, since the kernel sends them (rtnetlink(7)).

/// The loop must not run on after the watch is destroyed.
class AddressWatch {
  public:
    /// `changed` is called from the loop, once for all changes that are pending. If the kernel does
    /// not report changes, a warning is logged and `changed` is never called.
    AddressWatch(boost::asio::io_context& loop, std::function<void()> changed,
                 bool watches_routes = false);

  private:
    void wait();

    boost::asio::posix::stream_descriptor news_;
    std::function<void()> changed_;
};

}  // namespace scrimp::runtime

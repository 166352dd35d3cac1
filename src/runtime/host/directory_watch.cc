#include "runtime/host/directory_watch.h"

#include <linux/netlink.h>
#include <linux/rtnetlink.h>
#include <sys/inotify.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <deque>
#include <filesystem>
#include <map>
#include <set>
#include <string_view>
#include <system_error>
#include <utility>

#include "runtime/host/log.h"
#include "runtime/loop/timer.h"

namespace scrimp::runtime {
namespace {

namespace fs = std::filesystem;

/// A name appears, disappears or is moved, or the directory itself is.
constexpr std::uint32_t names_change =
    IN_CREATE | IN_DELETE | IN_MOVED_FROM | IN_MOVED_TO | IN_DELETE_SELF | IN_MOVE_SELF;
/// Additionally for the directory whose contents matter: a file was written, or its mode changed.
constexpr std::uint32_t contents_change = names_change | IN_CLOSE_WRITE | IN_ATTRIB;

tl::unexpected<Error> watch_error(const std::string& path, int cause) {
    // inotify reports ENOSPC ("no space left on device") when the limit of watches is reached.
    const std::string reason = cause == ENOSPC
                                   ? "no inotify watch is left, see fs.inotify.* of sysctl"
                                   : std::generic_category().message(cause);
    return fail("cannot watch " + path + ": " + reason);
}

/// Which names in a watched directory matter.
struct Interest {
    bool everything = false;
    std::set<std::string> names;
};
/// By watch descriptor; the kernel never reuses one.
using Interests = std::map<int, Interest>;

}  // namespace

/// Resolves a path and makes an event queue with its watches. Uses nothing of the loop.
class DirectoryWatch::Walk {
  public:
    /// `contents`: the events that count in the directories whose contents matter.
    Walk(const std::string& path, const std::vector<std::string>& others, std::uint32_t contents)
        : queue_(inotify_init1(IN_NONBLOCK | IN_CLOEXEC)), contents_(contents) {
        if (queue_ < 0) {
            outcome_ = watch_error(path, errno);
            return;
        }
        outcome_ = go_to(path);
        if (!outcome_) {
            close();
            return;
        }
        for (const std::string& other : others) {
            // One failure does not stop the rest.
            if (const Result<void> added = add_other(other); !added) outcome_ = added;
        }
    }
    ~Walk() { close(); }
    Walk(const Walk&) = delete;
    Walk& operator=(const Walk&) = delete;

    [[nodiscard]] const Result<void>& outcome() const { return outcome_; }
    /// The event queue, which belongs to the caller from now on; -1: there is none.
    [[nodiscard]] int take_queue() { return std::exchange(queue_, -1); }
    [[nodiscard]] Interests& interests() { return interests_; }

  private:
    void close() {
        if (const int queue = take_queue(); queue >= 0) ::close(queue);
    }
    Result<void> go_to(const std::string& path);
    Result<void> add_other(const std::string& other);
    Result<void> add(const std::string& directory, const std::string& name);

    int queue_;
    std::uint32_t contents_;
    Interests interests_;
    Result<void> outcome_;
};

Result<void> DirectoryWatch::Walk::go_to(const std::string& path) {
    std::error_code error;
    fs::path at = fs::absolute(path, error).root_path();
    const fs::path rest = fs::absolute(path, error).relative_path();
    std::deque<fs::path> names(rest.begin(), rest.end());
    for (std::size_t steps = 0; !names.empty() && steps < steps_max; ++steps) {
        const fs::path name = names.front();
        names.pop_front();
        if (name.empty() || name == ".") continue;
        if (name == "..") {
            at = at.parent_path();
            continue;
        }
        // The watch is added before the name is examined, so no change between the two is missed.
        const Result<void> added = add(at, name);
        const fs::path next = at / name;
        if (fs::is_symlink(next, error)) {
            const fs::path target = fs::read_symlink(next, error);
            if (target.is_absolute()) at = target.root_path();
            const fs::path way = target.relative_path();
            names.insert(names.begin(), way.begin(), way.end());
        } else if (fs::is_directory(next, error)) {
            at = next;  // Goes on even if `at` could not be watched: a directory may be searchable
                        // but not readable.
        } else {
            return added;  // The name does not exist yet. Its creation is noticed if the watch was
                           // added.
        }
    }
    return add(at, "");
}

/// The parent is watched too, so that a directory created later is noticed.
Result<void> DirectoryWatch::Walk::add_other(const std::string& other) {
    std::error_code error;
    const fs::path parent = fs::path(other).parent_path();
    Result<void> added;
    if (fs::is_directory(parent, error)) added = add(parent, fs::path(other).filename());
    if (added && fs::is_directory(other, error)) added = add(other, "");
    return added;
}

/// Watches a directory for one name in it, or for everything if the name is empty.
Result<void> DirectoryWatch::Walk::add(const std::string& directory, const std::string& name) {
    const std::uint32_t what = name.empty() ? contents_ : names_change;
    const int descriptor =
        inotify_add_watch(queue_, directory.c_str(), what | IN_MASK_ADD | IN_ONLYDIR);
    if (descriptor < 0) return watch_error(directory, errno);
    Interest& interest = interests_[descriptor];
    if (name.empty()) {
        interest.everything = true;
    } else {
        interest.names.insert(name);
    }
    return {};
}

/// An event queue that is read by the loop.
struct DirectoryWatch::Queue {
    boost::asio::posix::stream_descriptor descriptor;
    Interests interests;
    std::array<char, 4096> events{};  ///< Room for fifteen events with the longest names.
};

DirectoryWatch::DirectoryWatch(boost::asio::io_context& loop, FileThread& files,
                               std::function<void()> changed, WatchTimes times)
    : loop_(loop),
      files_(files),
      settled_(loop,
               [this](Instant) {
                   first_change_ = never;
                   changed_files_.clear();
                   changed_();
               }),
      changed_(std::move(changed)),
      times_(times) {}

DirectoryWatch::~DirectoryWatch() = default;

void DirectoryWatch::watch(const std::string& path, std::vector<std::string> others, Begun begun) {
    ++number_;
    walks_ = false;
    settled_.arm(never);
    first_change_ = never;
    path_ = path;
    others_ = std::move(others);
    if (path_.empty()) {
        queue_.reset();
        return;
    }
    walk(std::move(begun));
}

void DirectoryWatch::walk(Begun begun) {
    using Walked = std::shared_ptr<Walk>;
    walks_ = true;
    // Single writes only where they are needed: a log in the directory causes one for each line.
    const std::uint32_t contents = contents_change | (times_.quiet_when_whole ? IN_MODIFY : 0U);
    files_.run(
        [path = path_, others = others_, contents]() -> Result<Walked> {
            return std::make_shared<Walk>(path, others, contents);
        },
        [this, number = number_, begun = std::move(begun)](const Result<Walked>& walked) {
            if (number != number_) return;
            walks_ = false;
            if (!walked) return begun(tl::unexpected(walked.error()));
            take(**walked);
            begun((*walked)->outcome());
        });
}

/// Replaces the event queue.
void DirectoryWatch::take(Walk& walk) {
    queue_.reset();
    const int descriptor = walk.take_queue();
    if (descriptor < 0) return;
    queue_ = std::make_shared<Queue>(Queue{{loop_, descriptor}, std::move(walk.interests())});
    receive(queue_);
}

void DirectoryWatch::receive(const std::shared_ptr<Queue>& queue) {
    queue->descriptor.async_read_some(
        boost::asio::buffer(queue->events),
        [this, weak = std::weak_ptr(queue)](const boost::system::error_code& error,
                                            std::size_t size) {
            const std::shared_ptr<Queue> read = weak.lock();
            if (!read) return;  // Another queue has replaced it.
            if (error) {
                return log_warning("no longer watching " + path_ + ": " + error.message());
            }
            handle_events(*read, size);
            receive(read);
        });
}

void DirectoryWatch::handle_events(const Queue& queue, std::size_t size) {
    bool changed = false;
    bool way_changed = false;
    for (std::size_t at = 0; at + sizeof(inotify_event) <= size;) {
        inotify_event event;
        std::memcpy(&event, queue.events.data() + at, sizeof event);
        const char* const name = queue.events.data() + at + sizeof event;
        at += sizeof event + event.len;
        if ((event.mask & IN_Q_OVERFLOW) != 0) {
            changed = way_changed = true;
            continue;
        }
        const auto found = queue.interests.find(event.wd);
        if (found == queue.interests.end()) continue;
        const Interest& interest = found->second;
        const bool of_itself = (event.mask & (IN_DELETE_SELF | IN_MOVE_SELF | IN_IGNORED)) != 0;
        const bool on_the_way = of_itself || (event.len > 0 && interest.names.contains(name));
        way_changed = way_changed || on_the_way;
        if (!on_the_way && !interest.everything) continue;
        if (event.len > 0) note_file(name, event.mask);
        // A write is no change before the file is closed, but delays the report of others.
        changed = changed || (event.mask & IN_MODIFY) == 0 || first_change_ != never;
    }
    if (way_changed) changed_files_[""].is_whole = false;
    // A walk under way sees this change, or its own queue reports it.
    if (way_changed && !walks_) {
        walk([](const Result<void>& walked) {
            if (walked) return;
            log_warning(walked.error().message + "; its changes are not noticed");
        });
    }
    if (changed) note_change();
}

void DirectoryWatch::note_file(const std::string& name, std::uint32_t mask) {
    ChangedFile& file = changed_files_[name];
    if ((mask & IN_CREATE) != 0) file.is_new = file.is_whole;
    if ((mask & (IN_CREATE | IN_MODIFY)) != 0) file.is_whole = false;
    if ((mask & (IN_CLOSE_WRITE | IN_MOVED_TO)) != 0) file.is_whole = true;
    // Nobody misses a temporary file.
    if ((mask & (IN_DELETE | IN_MOVED_FROM)) != 0) file.is_whole = file.is_new;
}

void DirectoryWatch::note_change() {
    const Instant now = runtime::now();
    if (first_change_ == never) first_change_ = now;
    const auto is_whole = [](const auto& each) { return each.second.is_whole; };
    const bool is_ready = times_.quiet_when_whole && std::ranges::all_of(changed_files_, is_whole);
    const Duration quiet = is_ready ? *times_.quiet_when_whole : times_.quiet;
    settled_.arm(std::min(now + quiet, first_change_ + times_.longest));
}

AddressWatch::AddressWatch(boost::asio::io_context& loop, std::function<void()> changed,
                           bool watches_routes)
    : news_(loop), changed_(std::move(changed)) {
    const int news = ::socket(AF_NETLINK, SOCK_RAW | SOCK_NONBLOCK | SOCK_CLOEXEC, NETLINK_ROUTE);
    if (news >= 0) news_.assign(news);
    sockaddr_nl groups{};
    groups.nl_family = AF_NETLINK;
    groups.nl_groups = RTMGRP_IPV4_IFADDR | RTMGRP_IPV6_IFADDR;
    if (watches_routes) groups.nl_groups |= RTMGRP_IPV4_ROUTE | RTMGRP_IPV6_ROUTE;
    if (news < 0 || ::bind(news, reinterpret_cast<const sockaddr*>(&groups), sizeof groups) != 0) {
        log_warning("changes of this machine's addresses are not noticed: " +
                    std::generic_category().message(errno));
    } else {
        wait();
    }
}

void AddressWatch::wait() {
    news_.async_wait(boost::asio::posix::stream_descriptor::wait_read,
                     [this](const boost::system::error_code& error) {
                         if (error) return;
                         // The messages are discarded, since the listener lists the addresses anew.
                         // A read fails once with ENOBUFS when the socket's buffer has overflowed.
                         std::array<char, 8192> text;
                         while (::recv(news_.native_handle(), text.data(), text.size(), 0) >= 0 ||
                                errno == ENOBUFS || errno == EINTR) {
                         }
                         wait();
                         changed_();
                     });
}

}  // namespace scrimp::runtime

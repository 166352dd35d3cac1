#include "providers/seed_file.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <filesystem>
#include <memory>
#include <string>
#include <string_view>
#include <system_error>
#include <thread>
#include <utility>
#include <vector>

#include "providers/providers.h"
#include "runtime/host/descriptor.h"
#include "runtime/host/files.h"
#include "runtime/host/log.h"
#include "runtime/loop/timer.h"
#include "seed/document.h"
#include "seed/setting_rows.h"
#include "text/edited_text.h"

namespace scrimp::providers {
namespace {

using namespace std::chrono_literals;
using runtime::Descriptor;

/// A writer holds the lock for milliseconds; who waits this long waits for something broken.
constexpr auto lock_patience = 5s;
/// Between two tries. flock(2) could wait by itself, but then not be called off.
constexpr auto lock_pause = 10ms;
/// Balancers that share the file may run as different users.
constexpr mode_t lock_mode = 0666;

tl::unexpected<Error> fail_with(int error_number, const std::string& path, std::string_view what) {
    return fail(path + ": " + std::string(what) + ": " +
                std::error_code(error_number, std::generic_category()).message());
}

/// The text of the document, empty if there is no such file.
Result<std::string> read_document(const std::string& path) {
    std::error_code ignored;
    const std::filesystem::file_type type = std::filesystem::status(path, ignored).type();
    if (type == std::filesystem::file_type::not_found) {
        // A directory that is missing is a mistyped path, and not waited for.
        const auto parent = std::filesystem::path(path).parent_path();
        if (parent.empty() || std::filesystem::is_directory(parent, ignored)) return std::string();
        return fail(path + ": there is no directory " + parent.string());
    }
    if (type == std::filesystem::file_type::directory) return fail(path + ": is a folder");
    // Reading a pipe of that name would take for ever.
    if (type != std::filesystem::file_type::regular) return fail(path + ": is not a regular file");
    auto text = runtime::read_file(path, seed::document_bytes_max);
    if (!text) return tl::unexpected(text.error());
    return text->value_or("");
}

/// The lock's file, made if it is not there. A negative number and errno if it cannot be opened.
Descriptor open_lock(const std::string& name) {
    constexpr int flags = O_CLOEXEC | O_NOFOLLOW;
    Descriptor made(::open(name.c_str(), O_RDWR | O_CREAT | O_EXCL | flags, lock_mode));
    if (made.valid()) {
        // The umask may have taken away what others need.
        ::fchmod(made.number(), lock_mode);
        return made;
    }
    if (errno != EEXIST) return made;
    // Without O_CREAT, with which the kernel may refuse another user's file (fs.protected_regular).
    Descriptor there(::open(name.c_str(), O_RDWR | flags));
    if (there.valid() || errno != EACCES) return there;
    // Enough for a lock on a disk of this host.
    return Descriptor(::open(name.c_str(), O_RDONLY | flags));
}

/// Of a lock that the mode of its file may keep from us.
tl::unexpected<Error> no_lock(int error_number, const std::string& name, std::string_view what) {
    auto failure = fail_with(error_number, name, what);
    if (error_number == EACCES || error_number == EBADF) {
        failure.value().message +=
            "; make this file (chmod 666) and its directory writable by the user of each load "
            "balancer";
    }
    return failure;
}

Result<Descriptor> lock(const std::string& path, const std::stop_token& stop) {
    const std::string name = path + ".lock";
    Descriptor file = open_lock(name);
    if (!file.valid()) return no_lock(errno, name, "cannot be opened");
    const auto patience_ends = std::chrono::steady_clock::now() + lock_patience;
    for (;;) {
        if (stop.stop_requested()) return fail(name + ": cancelled while waiting for the lock");
        if (::flock(file.number(), LOCK_EX | LOCK_NB) == 0) return file;
        if (errno != EWOULDBLOCK && errno != EINTR) return no_lock(errno, name, "no lock");
        if (std::chrono::steady_clock::now() >= patience_ends) {
            return fail(name + ": another process has held the lock for five seconds");
        }
        std::this_thread::sleep_for(lock_pause);
    }
}

/// Makes way for the new document: who died half-way through writing one left it, perhaps as
/// another user, whose file we may remove but not write.
Result<void> remove_half(const std::string& path) {
    const std::string name = path + ".new";
    if (::unlink(name.c_str()) == 0 || errno == ENOENT) return {};
    return fail(fail_with(errno, name, "is in the way and cannot be removed").value().message +
                "; remove it, and let the user of each load balancer write the directory, which "
                "must not be sticky");
}

Result<seed::EditedSeeds> parse(const std::string& path, std::string_view text) {
    if (without_outer_space(text).empty()) return seed::EditedSeeds{};
    auto read = seed::parse_edited_seeds(text).map_error(
        [&](const Error& error) { return Error{path + ": " + error.message}; });
    if (!read) return read;
    for (std::string& line : read->skipped) line = path + ": " + line;
    return read;
}

}  // namespace

Result<SeedListing> read_seed_file(const SeedFile& file, std::int64_t now) {
    const auto text = read_document(file.path);
    if (!text) return tl::unexpected(text.error());
    auto read = parse(file.path, *text);
    if (!read) return tl::unexpected(read.error());
    if (read->seeds.empty() && !read->skipped.empty()) return fail(read->skipped.front());
    return SeedListing{.seeds = seed::fresh_endpoints(read->seeds, now, file.expiry),
                       .ages = seed::ages_of(read->seeds, now),
                       .skipped = std::move(read->skipped)};
}

Result<void> add_to_seed_file(const SeedFile& file, const Endpoint& self, std::int64_t now,
                              const std::stop_token& stop) {
    const auto locked = lock(file.path, stop);
    if (!locked) return tl::unexpected(locked.error());
    const auto text = read_document(file.path);
    if (!text) return tl::unexpected(text.error());
    auto seeds = parse(file.path, *text).value_or(seed::EditedSeeds{}).seeds;
    if (!seed::put_seed(seeds, self, now, file.expiry)) return {};
    if (const auto gone = remove_half(file.path); !gone) return gone;
    return runtime::replace_file(file.path, seed::render_seeds(seeds) + "\n", runtime::everybody);
}

// The file as a SeedStore. A shared directory is often on a network, where a read can hang for
// minutes; a node must answer its pings meanwhile, so each call runs on a thread of its
// own.

namespace {

/// Longer than a writer waits for the lock (seed_file.cc), with time for a slow disk.
constexpr Duration answer_longest = std::chrono::seconds{15};

class FileStore final : public SeedStore {
  public:
    FileStore(SeedFile file, boost::asio::io_context& loop)
        : file_(std::move(file)),
          list_(file_.path, answer_longest, loop),
          publish_(file_.path, answer_longest, loop) {}

    void fetch(Fetched done) override { list(without_ages(std::move(done))); }
    void list(Listed done) override {
        list_.run(
            [this, done = std::move(done)](Result<SeedListing> listing) {
                if (listing) log_skipped(listing->skipped);
                done(std::move(listing));
            },
            [file = file_](const std::stop_token&) {
                return read_seed_file(file, runtime::unix_seconds());
            });
    }
    void publish(const Endpoint& self, Published done) override {
        publish_.run(std::move(done), [file = file_, self](const std::stop_token& stop) {
            return add_to_seed_file(file, self, runtime::unix_seconds(), stop);
        });
    }
    [[nodiscard]] bool publishes() const override { return true; }
    [[nodiscard]] std::vector<std::string> skipped() const override { return told_; }

  private:
    /// The file is read again and again; each fault is logged once.
    void log_skipped(const std::vector<std::string>& skipped) {
        if (std::exchange(told_, skipped) == skipped) return;
        for (const std::string& line : skipped) runtime::log_warning(line);
    }

    SeedFile file_;
    std::vector<std::string> told_;
    BackgroundTask<Result<SeedListing>> list_;
    BackgroundTask<Result<void>> publish_;
};

}  // namespace

OpenResult open_file(const Json& config, boost::asio::io_context& loop) {
    const auto settings = seed::Settings::read(config, seed::file_rows);
    if (!settings) return tl::unexpected(settings.error());
    return std::make_unique<FileStore>(
        SeedFile{settings->text("path"), settings->duration("expiry")}, loop);
}

}  // namespace scrimp::providers

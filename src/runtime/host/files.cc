#include "runtime/host/files.h"

#include <fcntl.h>
#include <grp.h>
#include <pwd.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <system_error>
#include <utility>

#include "problems/own_paths.h"
#include "runtime/host/descriptor.h"
#include "runtime/host/file_access.h"
#include "text/edited_text.h"

namespace scrimp::runtime {

namespace {

tl::unexpected<Error> failed(std::string_view what, const std::string& path) {
    const int cause = errno;
    return fail("cannot " + std::string(what) + " " + path + ": " +
                std::generic_category().message(cause));
}

std::string directory_of(const std::string& path) {
    const std::size_t slash = path.rfind('/');
    if (slash == std::string::npos) return ".";
    return slash == 0 ? "/" : path.substr(0, slash);
}

std::string own_user() {
    const passwd* const user = ::getpwuid(::geteuid());
    return user == nullptr ? std::to_string(::geteuid()) : user->pw_name;
}

/// The topmost directory above `path` that keeps us out; empty if none does.
std::string closed_directory(const std::string& path) {
    for (std::size_t slash = path.find('/', 1); slash != std::string::npos;
         slash = path.find('/', slash + 1)) {
        std::string directory = path.substr(0, slash);
        if (::faccessat(AT_FDCWD, directory.c_str(), X_OK, AT_EACCESS) != 0) return directory;
    }
    return "";
}

/// Returns the fix for the node's user, who lacks access to `closed`. Changing the owner or the
/// group of another program's file could take it away from that program.
std::string access_fix_for_node(const std::string& closed, const struct stat& status,
                                bool is_secret) {
    const bool is_folder = S_ISDIR(status.st_mode);
    const bool is_only_for_root = !is_folder && status.st_uid == 0 && status.st_gid == 0;
    if (!is_own_path(closed) && !is_only_for_root)
        return "copy the file to /etc/scrimplb for that user, and use the copy";
    if (is_secret && !is_folder) return "chown " + own_user() + " " + closed;
    const group* const own_group = ::getgrgid(::getegid());
    return "chgrp " + (own_group == nullptr ? std::to_string(::getegid()) : own_group->gr_name) +
           " " + closed + " && chmod g+" + (is_folder ? "rx " : "r ") + closed;
}

/// Explains errno. Any file may contain secrets, so the advice never opens it to other users.
tl::unexpected<Error> not_opened(const std::string& path, bool is_secret) {
    if (errno != EACCES) return failed("open", path);
    const std::string directory = closed_directory(path);
    const std::string closed = directory.empty() ? path : directory;
    struct stat status{};
    const bool is_known = ::stat(closed.c_str(), &status) == 0;
    std::string fix =
        "run this as root, or with sudo. If the node runs as that user, give it access to the file";
    if (is_known && status.st_uid == ::geteuid()) {
        fix = (directory.empty() ? "chmod u+r " : "chmod u+rx ") + closed;
    } else if (is_known && acts_as_node()) {
        fix = access_fix_for_node(closed, status, is_secret);
    }
    return fail(path + " may not be read by user " + own_user() + ": " + fix);
}

/// Avoids copying a large text again and again while it grows.
void reserve_for(const Descriptor& file, std::size_t bytes_max, std::string& text) {
    struct stat status{};
    if (::fstat(file.number(), &status) == 0)
        text.reserve(std::min(static_cast<std::size_t>(status.st_size), bytes_max));
}

Result<std::string> read_all(const Descriptor& file, const std::string& path,
                             std::size_t bytes_max) {
    std::string text;
    std::array<char, 32768> chunk;
    for (;;) {
        const ssize_t got = ::read(file.number(), chunk.data(), chunk.size());
        if (got < 0 && errno == EINTR) continue;
        if (got < 0 && errno == EISDIR) return fail(path + " is a folder, not a file");
        if (got < 0) return failed("read", path);
        if (got == 0) return text;
        if (text.size() == chunk.size()) reserve_for(file, bytes_max, text);
        text.append(chunk.data(), static_cast<std::size_t>(got));
        if (text.size() > bytes_max) {
            return fail(path + " is larger than " + std::to_string(bytes_max) + " bytes");
        }
    }
}

Result<void> write_all(const Descriptor& file, const std::string& path, std::string_view text) {
    while (!text.empty()) {
        const ssize_t put = ::write(file.number(), text.data(), text.size());
        if (put < 0 && errno == EINTR) continue;
        if (put < 0) return failed("write", path);
        text.remove_prefix(static_cast<std::size_t>(put));
    }
    if (::fsync(file.number()) != 0) return failed("flush", path);
    return {};
}

constexpr mode_t private_mode = 0600;

/// Gives `file` the owner and group of the file at `path`, if there is one: after an
/// administrator's edit the node's user must still be able to read it.
Result<void> hand_over(const Descriptor& file, const std::string& path) {
    struct stat before{};
    if (::stat(path.c_str(), &before) != 0) {
        if (errno == ENOENT) return {};
        return failed("look at", path);
    }
    if (before.st_uid == ::geteuid() && before.st_gid == ::getegid()) return {};
    if (::fchown(file.number(), before.st_uid, before.st_gid) != 0)
        return failed("keep the owner of", path);
    return {};
}

/// Writes a new file at `beside`, with the owner of the one at `path`.
Result<void> write_private_file(const std::string& beside, const std::string& path,
                                std::string_view text) {
    const Descriptor file(
        ::open(beside.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, private_mode));
    if (!file.valid()) return failed("write", beside);
    if (::fchmod(file.number(), private_mode) != 0) return failed("set the mode of", beside);
    if (Result<void> handed = hand_over(file, path); !handed) return handed;
    return write_all(file, beside, text);
}

}  // namespace

bool acts_as_node() {
    // `doctor` and `validate` run as root, and assume the node's user.
    return own_user() == "scrimplb" || (::getuid() == 0 && ::geteuid() != 0);
}

Result<std::optional<std::string>> read_file(const std::string& path, std::size_t bytes_max) {
    const Descriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
    if (!file.valid()) {
        if (errno == ENOENT) return std::nullopt;
        return not_opened(path, false);
    }
    return read_all(file, path, bytes_max);
}

Result<std::optional<std::string>> read_edited_file(const std::string& path,
                                                    std::size_t bytes_max) {
    auto bytes = read_file(path, bytes_max);
    if (!bytes || !*bytes) return bytes;
    auto text = decode_text(**bytes);
    if (!text) return fail(path + " " + text.error().message);
    return *std::move(text);
}

Result<std::optional<Secret>> read_secret(const std::string& path, std::size_t bytes_max) {
    const Descriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
    if (!file.valid()) {
        if (errno == ENOENT) return std::nullopt;
        return not_opened(path, true);
    }
    // Allocated at full size, with one byte more to detect a file that is too large: a string that
    // grows leaves copies of the secret in memory.
    std::string text(bytes_max + 1, '\0');
    std::size_t size = 0;
    while (size < text.size()) {
        const ssize_t got = ::read(file.number(), text.data() + size, text.size() - size);
        if (got < 0 && errno == EINTR) continue;
        if (got < 0) {
            auto error =
                errno == EISDIR ? fail(path + " is a folder, not a file") : failed("read", path);
            explicit_bzero(text.data(), text.size());
            return error;
        }
        if (got == 0) break;
        size += static_cast<std::size_t>(got);
    }
    if (size > bytes_max) {
        explicit_bzero(text.data(), text.size());
        return fail(path + " is larger than " + std::to_string(bytes_max) + " bytes");
    }
    text.resize(size);
    return Secret(std::move(text));
}

Result<std::optional<std::string>> read_private_file(const std::string& path, std::size_t bytes_max,
                                                     Readers readers) {
    // O_NONBLOCK: opening a FIFO must not wait for a writer.
    const Descriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
    if (!file.valid()) {
        if (errno == ENOENT) return std::nullopt;
        return not_opened(path, true);
    }
    struct stat status{};
    if (::fstat(file.number(), &status) != 0) return failed("look at", path);
    if (S_ISDIR(status.st_mode)) return fail(path + " is a folder, not a file");
    if (!S_ISREG(status.st_mode)) return fail(path + " is not a regular file");
    const bool group_reads = readers == Readers::OwnerAndGroup;
    const mode_t allowed = S_IRWXU | (group_reads ? S_IRGRP : 0U);
    if ((status.st_mode & (S_IRWXG | S_IRWXO) & ~allowed) != 0) {
        std::array<char, 8> mode{};
        std::snprintf(mode.data(), mode.size(), "%04o", status.st_mode & 07777U);
        return fail(path + " is accessible to users other than its owner" +
                    (group_reads ? " and group" : "") + " (mode " + mode.data() +
                    "), and holds secrets; run: chmod " + (group_reads ? "640 " : "600 ") + path);
    }
    return read_all(file, path, bytes_max);
}

Result<std::optional<Secret>> read_edited_secret(const std::string& path, std::size_t chars_max,
                                                 Readers readers) {
    // Twice the size in UTF-16, and some white space.
    const std::size_t bytes_max = 2 * chars_max + 64;
    auto bytes = read_private_file(path, bytes_max, readers);
    if (!bytes) return tl::unexpected(bytes.error());
    if (!*bytes) return std::nullopt;
    const Secret raw(**std::move(bytes));
    auto decoded = decode_text(raw.text());
    if (!decoded) return fail(path + " " + decoded.error().message);
    const Secret text(*std::move(decoded));
    const std::string_view secret = without_outer_space(text.text());
    if (secret.size() > chars_max) {
        return fail(path + " is larger than " + std::to_string(chars_max) + " bytes");
    }
    return Secret(std::string(secret));
}

namespace {

constexpr mode_t everybody_reads = S_IRUSR | S_IRGRP | S_IROTH;

Result<void> give_to(const Descriptor& file, const std::string& path, const FileReaders& readers) {
    const bool has_group = readers.group && (readers.mode & S_IRGRP) != 0;
    const bool needs_acl =
        has_group && ::fchown(file.number(), static_cast<uid_t>(-1), *readers.group) != 0;
    if (needs_acl && errno != EPERM) return failed("set the group of", path);
    // An umask that makes the file unreadable would only show later, as a failed check of the
    // proxy.
    if (::fchmod(file.number(), readers.mode) != 0) return failed("set the mode of", path);
    if (needs_acl && !add_reading_group(path, *readers.group)) {
        return fail("cannot let group " + std::to_string(*readers.group) + " read " + path +
                    " with an access control list: add user " + own_user() + " to that group");
    }
    return {};
}

Result<void> write_at(const std::string& path, std::string_view text, const FileReaders& readers,
                      int when_it_is_there) {
    const Descriptor file(::open(path.c_str(),
                                 O_WRONLY | O_CREAT | when_it_is_there | O_NOFOLLOW | O_CLOEXEC,
                                 private_mode));
    if (!file.valid()) return failed("write", path);
    if (Result<void> given = give_to(file, path, readers); !given) return given;
    return write_all(file, path, text);
}

/// Closes `from` to those who could not read `to`, whose owner wanted that.
Result<void> keep_closed(const std::string& from, const std::string& to) {
    struct stat before{};
    if (::lstat(to.c_str(), &before) != 0 || !S_ISREG(before.st_mode)) return {};
    if ((before.st_mode & everybody_reads) == everybody_reads) return {};
    const Descriptor file(::open(from.c_str(), O_RDONLY | O_CLOEXEC));
    struct stat now{};
    if (!file.valid() || ::fstat(file.number(), &now) != 0) return failed("open", from);
    FileReaders readers{.mode = (now.st_mode & before.st_mode & everybody_reads) | private_mode};
    if (readers.mode == (now.st_mode & 07777U)) return {};
    // Where everybody may read the new file, nothing better is known than the old group.
    if ((now.st_mode & S_IROTH) != 0) readers.group = before.st_gid;
    return give_to(file, from, readers);
}

}  // namespace

Result<void> write_file(const std::string& path, std::string_view text,
                        const FileReaders& readers) {
    return write_at(path, text, readers, O_TRUNC);
}

Result<void> write_new_file(const std::string& path, std::string_view text,
                            const FileReaders& readers) {
    if (::unlink(path.c_str()) != 0 && errno != ENOENT) return failed("remove", path);
    return write_at(path, text, readers, O_EXCL);
}

Result<void> swap_file(const std::string& from, const std::string& to) {
    if (Result<void> closed = keep_closed(from, to); !closed) return closed;
    if (::rename(from.c_str(), to.c_str()) != 0) return failed("rename " + from + " to", to);
    const std::string directory = directory_of(to);
    const Descriptor opened(::open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
    if (!opened.valid()) return failed("open", directory);
    if (::fsync(opened.number()) != 0) return failed("flush", directory);
    return {};
}

Result<void> replace_file(const std::string& path, std::string_view text,
                          const FileReaders& readers) {
    const std::string beside = path + ".new";
    if (Result<void> written = write_file(beside, text, readers); !written) return written;
    return swap_file(beside, path);
}

void restrict_file(const std::string& path, const FileReaders& readers) {
    const Descriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK));
    struct stat found{};
    if (!file.valid() || ::fstat(file.number(), &found) != 0 || !S_ISREG(found.st_mode)) return;
    const mode_t mode = found.st_mode & (readers.mode | S_IRWXU);
    const bool has_group =
        !readers.group || (mode & S_IRGRP) == 0 || found.st_gid == *readers.group;
    if (mode == (found.st_mode & 07777U) && has_group) return;
    (void)give_to(file, path, {.mode = mode, .group = readers.group});
}

Result<void> replace_private_file(const std::string& link, std::string_view text) {
    std::error_code missing;
    const auto followed = std::filesystem::canonical(link, missing);
    const std::string path = missing ? link : followed.string();
    const std::string beside = path + ".new";
    // A file that a crash has left behind may have any mode.
    if (::unlink(beside.c_str()) != 0 && errno != ENOENT) return failed("remove", beside);
    if (Result<void> written = write_private_file(beside, path, text); !written) {
        // A partial file with secrets must not stay behind.
        ::unlink(beside.c_str());
        return written;
    }
    return swap_file(beside, path);
}

Result<EditLock> EditLock::of(const std::string& path, const std::function<void()>& on_wait) {
    const std::string directory = directory_of(path);
    const int opened = ::open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (opened < 0) return failed("open", directory);
    EditLock lock(opened);
    if (::flock(opened, LOCK_EX | LOCK_NB) == 0) return lock;
    on_wait();
    while (::flock(opened, LOCK_EX) != 0) {
        if (errno != EINTR) return failed("lock", directory);
    }
    return lock;
}

EditLock::EditLock(EditLock&& other) noexcept : directory_(std::exchange(other.directory_, -1)) {}

EditLock::~EditLock() {
    if (directory_ >= 0) ::close(directory_);
}

}  // namespace scrimp::runtime

// Small files: read whole up to a size limit, replaced whole or not at all.
//
// These calls block, fsync included, for as long as a disk hangs. A running node writes by a
// FileThread (runtime/host/file_thread.h).
#pragma once

#include <sys/types.h>

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "base/bytes.h"
#include "base/result.h"

namespace scrimp::runtime {

/// Returns the contents, or nothing if the file does not exist. Fails if it is larger than
/// `bytes_max` or cannot be read.
[[nodiscard]] Result<std::optional<std::string>> read_file(const std::string& path,
                                                           std::size_t bytes_max);

/// As read_file, but leaves no other copy of the contents in memory.
[[nodiscard]] Result<std::optional<Secret>> read_secret(const std::string& path,
                                                        std::size_t bytes_max);

/// The text of a file that people edit, in plain UTF-8 (text/edited_text.h). Otherwise as
/// read_file. Every error names the file.
[[nodiscard]] Result<std::optional<std::string>> read_edited_file(const std::string& path,
                                                                  std::size_t bytes_max);

/// True if this process has the rights of the node's service user. A fix must not hand the node's
/// files to any other user.
[[nodiscard]] bool acts_as_node();

/// The readers of a written file beside its owner, whatever the umask.
struct FileReaders {
    mode_t mode = 0600;
    std::optional<gid_t> group{};  ///< Nullopt: the one that a new file gets.
};
inline constexpr FileReaders owner_only{};
inline constexpr FileReaders everybody{.mode = 0644};

/// Creates or overwrites `path` and waits until it is on disk. A symbolic link at `path` is
/// refused. After a failure the file may be incomplete.
[[nodiscard]] Result<void> write_file(const std::string& path, std::string_view text,
                                      const FileReaders& readers = owner_only);

/// As write_file, but always creates a new file: `path` is removed first. So no process has the
/// file open, and it has no other hard link.
[[nodiscard]] Result<void> write_new_file(const std::string& path, std::string_view text,
                                          const FileReaders& readers = owner_only);

/// rename(2), then fsync of the directory: after a power cut either the old or the new file is
/// there, complete. If others could not read the old file, they cannot read the new one.
[[nodiscard]] Result<void> swap_file(const std::string& from, const std::string& to);

/// Writes `path` with ".new" appended, then calls swap_file.
[[nodiscard]] Result<void> replace_file(const std::string& path, std::string_view text,
                                        const FileReaders& readers = owner_only);

/// Closes an existing file to all but `readers`, and gives it their group. A stricter mode stays.
/// Nothing happens if there is no such file or if it belongs to another user.
void restrict_file(const std::string& path, const FileReaders& readers = owner_only);

/// Who may read a file that holds a secret.
enum class Readers : std::uint8_t { Owner, OwnerAndGroup };
/// Reads a file that holds secrets. Fails, with the remedy, if the mode lets anybody but its owner
/// write, or anybody but `readers` read. Only regular files are accepted.
[[nodiscard]] Result<std::optional<std::string>> read_private_file(
    const std::string& path, std::size_t bytes_max, Readers readers = Readers::Owner);
/// One secret in a file that people edit: as read_private_file, in plain UTF-8, without the white
/// space around it. `chars_max` is for the secret itself.
[[nodiscard]] Result<std::optional<Secret>> read_edited_secret(const std::string& path,
                                                               std::size_t chars_max,
                                                               Readers readers = Readers::Owner);
/// As replace_file, with mode 0600 and the owner and group of the replaced file. A symbolic link
/// stays, and its target is replaced.
[[nodiscard]] Result<void> replace_private_file(const std::string& path, std::string_view text);

/// Prevents lost updates when two processes read, change and replace the same file. It locks the
/// directory, since the replaced file is a new inode.
class EditLock {
  public:
    /// Blocks until the lock is free. `on_wait` is called first if another process holds the lock.
    [[nodiscard]] static Result<EditLock> of(
        const std::string& path, const std::function<void()>& on_wait = [] {});
    EditLock(EditLock&& other) noexcept;
    EditLock& operator=(EditLock&&) = delete;
    ~EditLock();

  private:
    explicit EditLock(int directory) : directory_(directory) {}
    int directory_;
};

}  // namespace scrimp::runtime

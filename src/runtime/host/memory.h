// How much memory is left, by /proc and the control groups of version 1 and 2.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <filesystem>
#include <optional>
#include <utility>

namespace scrimp::runtime {

/// All figures are bytes; nothing if they cannot be read. Cached files count as free.
class Memory {
  public:
    /// `root` has proc/ and sys/.
    explicit Memory(std::filesystem::path root = "/") : root_(std::move(root)) {}

    /// Of the machine, without swap.
    [[nodiscard]] std::optional<std::uint64_t> available() const;
    /// What the process can still take: of the machine with its swap, and below the limits of its
    /// control groups.
    [[nodiscard]] std::optional<std::uint64_t> left_for(pid_t process) const;
    /// The machine's memory without swap, or the lowest limit of the process's control groups.
    [[nodiscard]] std::optional<std::uint64_t> limit_for(pid_t process) const;
    /// What the process has that no file backs, swapped or not. Every user may read this.
    [[nodiscard]] std::uint64_t used_by(pid_t process) const;

  private:
    std::filesystem::path root_;
};

}  // namespace scrimp::runtime

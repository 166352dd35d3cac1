// A file in memory (tmpfs) to which a proxy appends log lines, and from which the node takes them.
//
// The file is never truncated, because a line that arrives at that moment would be lost. Instead, a
// hole is punched where lines have been taken. The hole frees their memory, and tells the next
// reader where to begin.
#pragma once

#include <cstdint>
#include <string>

#include "runtime/host/descriptor.h"

namespace scrimp::runtime {

class LogSpool {
  public:
    /// A batch has whole lines, unless a single line is longer than this. A larger batch would be
    /// allocated with mmap, and cost a page fault for each of its pages.
    static constexpr std::int64_t batch_bytes_max = 112 << 10;

    struct Batch {
        std::string lines{};
        std::int64_t end = 0;  ///< The offset after the last line.
    };

    explicit LogSpool(SharedDescriptor file);

    /// The number of bytes that have not been taken.
    [[nodiscard]] std::int64_t waiting_bytes() const;
    /// Returns the oldest lines that have not been taken. They stay in the file until free().
    [[nodiscard]] Batch take();
    /// Removes the batch and all earlier lines from the file. Any thread may call this on a copy.
    void free(const Batch& batch) const;

  private:
    SharedDescriptor file_;
    std::int64_t position_;
};

}  // namespace scrimp::runtime

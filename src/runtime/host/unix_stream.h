// A blocking Unix stream socket with one deadline for all its operations, for programs without an
// event loop.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "base/time.h"
#include "runtime/host/descriptor.h"

namespace scrimp::runtime {

class UnixStream {
  public:
    static constexpr std::size_t passed_files_max = 4;

    /// Takes ownership of `descriptor`. Reads and writes that are not done at `until` fail.
    UnixStream(int descriptor, Instant until) : descriptor_(descriptor), until_(until) {}
    /// On failure, `error` receives the errno value if connect(2) has failed.
    [[nodiscard]] static Result<UnixStream> connect(const std::string& path, Instant until,
                                                    int* error = nullptr);
    ~UnixStream();
    UnixStream(UnixStream&& other) noexcept;
    UnixStream& operator=(UnixStream&&) = delete;

    [[nodiscard]] int descriptor() const { return descriptor_; }
    void set_deadline(Instant until) { until_ = until; }

    [[nodiscard]] Result<void> write(std::string_view bytes);
    /// Like write(), and passes up to passed_files_max open files with the first byte.
    [[nodiscard]] Result<void> write(std::string_view bytes,
                                     const std::vector<SharedDescriptor>& files);
    /// Waits for the next byte, and returns the files that were passed with it. The byte stays.
    [[nodiscard]] std::vector<SharedDescriptor> receive_files();
    /// Returns `bytes` bytes, or fewer if the stream ends before.
    [[nodiscard]] Result<std::string> read(std::size_t bytes);
    /// Returns the bytes that are available, after waiting for the first; empty at the end of the
    /// stream.
    [[nodiscard]] Result<std::string> read_some();
    /// Reads up to a newline, which is not returned. Fails if there is none within `bytes_max`.
    [[nodiscard]] Result<std::string> read_line(std::size_t bytes_max);

    /// Ends our side and reads until the peer closes. Closing a socket with unread data could
    /// discard what was written last.
    void finish();

  private:
    [[nodiscard]] Result<void> wait(short events);
    [[nodiscard]] Result<std::string> read_at_most(std::size_t bytes);

    int descriptor_;
    Instant until_;
};

}  // namespace scrimp::runtime

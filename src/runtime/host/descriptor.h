// Owns a file descriptor, and manages this process's limit on descriptors.
#pragma once

#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <cstddef>
#include <memory>
#include <utility>

namespace scrimp::runtime {

/// Closes its descriptor when it is destroyed. A negative number is that of a failed call.
class Descriptor {
  public:
    explicit Descriptor(int number) : number_(number) {}
    ~Descriptor() {
        if (valid()) ::close(number_);
    }
    Descriptor(Descriptor&& other) noexcept : number_(std::exchange(other.number_, -1)) {}
    Descriptor& operator=(Descriptor&&) = delete;

    [[nodiscard]] int number() const { return number_; }
    [[nodiscard]] bool valid() const { return number_ >= 0; }

  private:
    int number_;
};

using SharedDescriptor = std::shared_ptr<const Descriptor>;

/// Returns the limit that a node sets for itself. systemd's default of 1,024 is too low, because
/// the requests that wait at all of a balancer's sockets together can need about 4,000 descriptors.
[[nodiscard]] inline std::size_t descriptors_max() {
    constexpr rlim_t wanted = 16'384;
    rlimit limit{};
    ::getrlimit(RLIMIT_NOFILE, &limit);
    return std::clamp(wanted, limit.rlim_cur, limit.rlim_max);
}

inline void raise_descriptor_limit() {
    rlimit limit{};
    ::getrlimit(RLIMIT_NOFILE, &limit);
    limit.rlim_cur = descriptors_max();
    ::setrlimit(RLIMIT_NOFILE, &limit);
}

}  // namespace scrimp::runtime

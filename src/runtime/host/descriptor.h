// Owns a file descriptor.
#pragma once

#include <unistd.h>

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

}  // namespace scrimp::runtime

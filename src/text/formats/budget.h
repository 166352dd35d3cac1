// The limits that the YAML and TOML readers share. They bound the time and memory that a file
// costs, both in the reader and in code that later flattens the result into dotted keys.
#pragma once

#include <cstddef>
#include <string>

#include "base/result.h"

namespace scrimp {

class DocumentBudget {
  public:
    static constexpr std::size_t depth_max = 32;
    static constexpr std::size_t values_max = 100'000;
    static constexpr std::size_t megabytes_max = 8;

    /// Counts one value. `bytes` is the length of its text plus that of all the keys above it.
    [[nodiscard]] Result<void> spend(std::size_t bytes) {
        bytes_ += bytes;
        if (++values_ > values_max)
            return fail("expands to more than " + std::to_string(values_max) + " values");
        if (bytes_ > megabytes_max << 20)
            return fail("expands to more than " + std::to_string(megabytes_max) + " MB");
        return {};
    }

  private:
    std::size_t values_ = 0;
    std::size_t bytes_ = 0;
};

[[nodiscard]] inline tl::unexpected<Error> fail_at_line(const std::string& what, std::size_t line) {
    return fail(what + " at line " + std::to_string(line));
}

[[nodiscard]] inline tl::unexpected<Error> fail_too_deep(std::size_t line) {
    return fail_at_line(
        "is nested more than " + std::to_string(DocumentBudget::depth_max) + " levels deep", line);
}

}  // namespace scrimp

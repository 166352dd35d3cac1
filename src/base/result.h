// How a function and a program report failure. Our own code does not throw.
#pragma once

#include <string>
#include <utility>

#include <tl/expected.hpp>

namespace scrimp {

/// The reason for a failure as a sentence for the operator. The outermost context comes first:
/// "config scrimp.json: load-balancer-config.push-period: '5x' is not a duration".
struct Error {
    std::string message;
    friend bool operator==(const Error&, const Error&) = default;
};

/// A value, or the reason why there is none. To be replaced by std::expected in C++23.
template <class T, class E = Error>
using Result = tl::expected<T, E>;

inline tl::unexpected<Error> fail(std::string message) {
    return tl::unexpected(Error{std::move(message)});
}

// Exit statuses of our programs; 0 is success.

inline constexpr int exit_failed = 1;
inline constexpr int exit_usage = 2;
/// The command succeeded, but its result is not well.
inline constexpr int exit_degraded = 3;

}  // namespace scrimp

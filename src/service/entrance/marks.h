// A record is ours only if a TXT value at _scrimplb.NAME says so:
//
//   scrimplb cluster=5f1c09aa balancer=0b7e44d2 address=203.0.113.7
//
// Other texts may stand beside these, and later versions may add words at the end.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/lines.h"

namespace scrimp::service {

struct Mark {
    std::string cluster;
    std::string balancer;
    std::string address;

    [[nodiscard]] std::string text() const {
        return "scrimplb cluster=" + cluster + " balancer=" + balancer + " address=" + address;
    }
};

/// Nothing if the text is no mark.
[[nodiscard]] inline std::optional<Mark> parse_mark(std::string_view text) {
    if (!skip(text, "scrimplb cluster=")) return std::nullopt;
    const std::string_view cluster = take_word(text);
    if (!skip(text, "balancer=")) return std::nullopt;
    const std::string_view balancer = take_word(text);
    if (!skip(text, "address=")) return std::nullopt;
    return Mark{std::string(cluster), std::string(balancer), std::string(take_word(text))};
}

[[nodiscard]] inline std::string marks_name(const std::string& name) {
    return "_scrimplb." + name;
}

}  // namespace scrimp::service

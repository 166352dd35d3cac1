// What a line of the log is about, for programs. The text of the line is for people, and may
// change.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace scrimp {

struct EventField {
    std::string_view key;  ///< A literal. Event in admin/http/openapi.json lists them.
    std::string value;
    friend bool operator==(const EventField&, const EventField&) = default;
};
using EventFields = std::vector<EventField>;

/// For a line that follows from another event, or is no news.
[[nodiscard]] inline EventFields routine_event() {
    return {{"kind", "routine"}};
}

/// For a line that tells what has happened to a site or to this node, and that `scrimplb events`
/// therefore shows. Warnings without a kind are shown too.
[[nodiscard]] inline EventFields news_event() {
    return {{"kind", "news"}};
}

}  // namespace scrimp

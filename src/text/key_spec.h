// Describes one key of a configuration: its name, type, default, secrecy and help.
//
// The module that reads a key keeps a table of rows, each with a KeySpec and its reader. The JSON
// schema, the manual's tables, the redaction of debug archives and the reload's list of live keys
// are made from those tables.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "base/time.h"

namespace scrimp {

struct KeySpec;

enum class ValueKind : std::uint8_t {
    Flag,
    Number,
    Percentage,
    Port,
    PortRange,  ///< "8000-8999", or one port.
    Interval,   ///< A duration: "30s".
    Text,       ///< Without white space at its ends.
    Path,       ///< Taken as it stands.
    Word,
    Url,
    Cidr,     ///< A network: "10.0.0.0/8".
    Command,  ///< A program and its arguments.
    Object,
};

/// The values that a key accepts. The namespace `takes` has the usual ones.
struct ValueType {
    ValueKind kind = ValueKind::Text;
    int least = 0;                                ///< Bounds of a Number or a Percentage.
    int most = 0;                                 ///< Inclusive.
    Duration shortest{};                          ///< Bounds of an Interval.
    Duration longest{};                           ///< Inclusive.
    std::span<const std::string_view> words{};    ///< The choices of a Word.
    std::vector<KeySpec> (*members)() = nullptr;  ///< The keys of an Object; null: any.
    bool is_list = false;                         ///< A list of such values, or one alone.
    std::size_t entries_min = 0;                  ///< Of a list.
    std::size_t entries_max = 0;                  ///< Of a list or an object; 0: no limit.
    /// The type's name in the manual, if the kind says too little: "IP address".
    std::string_view label{};
    /// A JSON schema for the value, if the kind cannot describe its shape. With `members` it is a
    /// second form, beside the object.
    std::string_view schema{};
};

/// How much of a value a debug archive shows.
enum class Shown : std::uint8_t {
    Nothing,  ///< A secret.
    Host,     ///< A URL up to its host.
    Program,  ///< A command without its arguments.
    NoQuery,  ///< A path up to its '?'.
    All,      ///< The keys within an object still decide for themselves.
};

struct KeySpec {
    std::string_view name;
    ValueType type{};
    /// The default as JSON: "true", R"("30s")". Empty: there is none, or `default_help` tells it.
    std::string_view default_json{};
    /// The default in words, if it is not one value: "the host name".
    std::string_view default_help{};
    bool is_required = false;
    Shown shown = Shown::Nothing;  ///< A key is secret unless its row says otherwise.
    bool is_live = false;          ///< A reload applies a change; other keys need a restart.
    std::string_view help{};       ///< One line of Markdown, without a full stop.
};

namespace takes {

inline constexpr ValueType flag{.kind = ValueKind::Flag};
inline constexpr ValueType port{.kind = ValueKind::Port};
inline constexpr ValueType port_range{.kind = ValueKind::PortRange};
inline constexpr ValueType text{.kind = ValueKind::Text};
inline constexpr ValueType path{.kind = ValueKind::Path};
inline constexpr ValueType url{.kind = ValueKind::Url};
inline constexpr ValueType network{.kind = ValueKind::Cidr};
inline constexpr ValueType command{.kind = ValueKind::Command};

constexpr ValueType number(int least, int most) {
    return {.kind = ValueKind::Number, .least = least, .most = most};
}
constexpr ValueType percentage(int least, int most) {
    return {.kind = ValueKind::Percentage, .least = least, .most = most};
}
constexpr ValueType duration(Duration shortest, Duration longest) {
    return {.kind = ValueKind::Interval, .shortest = shortest, .longest = longest};
}
/// `words` must outlive the result.
constexpr ValueType word(std::span<const std::string_view> words) {
    return {.kind = ValueKind::Word, .words = words};
}
/// Without `members` the object may have any keys.
constexpr ValueType object(std::vector<KeySpec> (*members)() = nullptr) {
    return {.kind = ValueKind::Object, .members = members};
}
/// `entries_max` 0 is no limit.
constexpr ValueType list(ValueType entry, std::size_t entries_max = 0) {
    entry.is_list = true;
    entry.entries_max = entries_max;
    return entry;
}
/// A list that must have an entry.
constexpr ValueType filled_list(ValueType entry, std::size_t entries_max) {
    entry.entries_min = 1;
    return list(entry, entries_max);
}
/// A text that the manual calls `label`.
constexpr ValueType text_of(std::string_view label) {
    return {.kind = ValueKind::Text, .label = label};
}

}  // namespace takes

}  // namespace scrimp

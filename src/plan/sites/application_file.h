// The contents of a file in application-config-dir, as the planners read and change them. Only this
// file knows the JSON layout.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "plan/input/target.h"
#include "text/json.h"

namespace scrimp::plan {

/// The keys of an application that are not in service::option_key.
namespace file_key {
inline constexpr std::string_view name = "name";
inline constexpr std::string_view domains = "domains";
inline constexpr std::string_view listen_port = "listen-port";
inline constexpr std::string_view application_port = "application-port";
inline constexpr std::string_view protocol = "protocol";
inline constexpr std::string_view health_check = "health-check";
inline constexpr std::string_view path_options = "path-options";
}  // namespace file_key

/// Values by key. Each value has the form in which a file stores it, and the option's row checks
/// it when the file is read.
using OptionValues = std::map<std::string, Json, std::less<>>;

/// The value of the key, or null.
[[nodiscard]] const Json& value_of(const OptionValues& values, std::string_view key);
/// Replaces the value of the key. Null removes the key.
void set_value(OptionValues& values, std::string_view key, const Json& value);

/// An entry of `path-options`.
struct PathEntry {
    std::string path;  ///< Without a final slash.
    OptionValues values{};
    friend bool operator==(const PathEntry&, const PathEntry&) = default;
};

/// One application in a file.
struct ApplicationEntry {
    OptionValues values{};
    std::vector<PathEntry> paths{};

    /// Replaces the value of each key. Null removes the key.
    void update(const OptionValues& changes);
    /// Replaces the value of the key at a path, or of the whole site if `path` is empty.
    void set(const std::string& path, std::string_view key, const Json& value);
    /// Replaces the port, folder or socket. The host and the protocol only change if the target
    /// has them.
    void set_target(const Target& target);
    friend bool operator==(const ApplicationEntry&, const ApplicationEntry&) = default;
};

struct ApplicationFile {
    enum class Layout : std::uint8_t { Object, List, ObjectWithList };

    std::vector<ApplicationEntry> entries{};
    Layout layout = Layout::Object;
    OptionValues other_members{};  ///< The members beside the list, for ObjectWithList.

    /// `json` must be a valid file in its canonical form.
    [[nodiscard]] static ApplicationFile from_json(const Json& json);
    [[nodiscard]] Json to_json() const;
    friend bool operator==(const ApplicationFile&, const ApplicationFile&) = default;
};

}  // namespace scrimp::plan

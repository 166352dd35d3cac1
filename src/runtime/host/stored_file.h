// Loads the files that a node keeps across restarts. A file that cannot be read is never mistaken
// for a missing one, and only a corrupt file may be replaced.
//
// These calls block, so they are for the start of a node or for a FileThread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "base/result.h"

namespace scrimp::runtime {

inline constexpr std::string_view damaged_ending = ".damaged";

enum class FileState : std::uint8_t { Intact, Missing, Forbidden, Corrupt, TooNew };

struct FileStatus {
    FileState state = FileState::Missing;
    std::string fault{};  ///< Names the file. It is empty for an intact or missing file.

    [[nodiscard]] bool is_corrupt() const { return state == FileState::Corrupt; }
    /// Such a file may be intact, so it must stay as it is.
    [[nodiscard]] bool is_protected() const {
        return state == FileState::Forbidden || state == FileState::TooNew;
    }
};

template <class Value>
struct Stored : FileStatus {
    std::optional<Value> value{};  ///< A corrupt file has a value if only some records were lost.
};

/// Takes the text of a file, and a counter for the records that it skips.
using ParseStored = std::function<Result<void>(std::string_view text, std::size_t* skipped)>;

/// Changes nothing on disk. An empty path is a missing file.
[[nodiscard]] FileStatus inspect_stored(const std::string& path, std::size_t bytes_max,
                                        const ParseStored& parse);
/// Logs the fault, followed by `loss`, and keeps a corrupt file as NAME.damaged. `scrimplb status`
/// reports that copy until the operator removes it.
void report_loss(const std::string& path, const FileStatus& status, std::string_view loss);

/// Calls inspect_stored() with a parser that returns a Result<Value>.
template <class Value>
[[nodiscard]] Stored<Value> read_stored(const std::string& path, std::size_t bytes_max,
                                        const auto& parse) {
    std::optional<Value> value;
    const auto take = [&](std::string_view text, std::size_t* skipped) {
        return parse(text, skipped).map([&](auto parsed) { value.emplace(std::move(parsed)); });
    };
    FileStatus status = inspect_stored(path, bytes_max, take);
    return {std::move(status), std::move(value)};
}

/// Calls read_stored() and report_loss().
template <class Value>
[[nodiscard]] Stored<Value> load_stored(const std::string& path, std::size_t bytes_max,
                                        std::string_view loss, const auto& parse) {
    Stored<Value> stored = read_stored<Value>(path, bytes_max, parse);
    report_loss(path, stored, loss);
    return stored;
}

}  // namespace scrimp::runtime

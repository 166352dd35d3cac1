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

/// One kind of file in the state directory. state_layout.h lists them all.
struct StoredFile {
    /// The name of a node's file starts with the node's name, so nodes can share a directory.
    enum class Owner : std::uint8_t { Node, Machine };
    /// `scrimplb status` reports the copy of a damaged file until the operator removes it.
    enum class OnDamage : std::uint8_t { Warn, KeepCopy };

    std::string_view name;
    Owner owner;
    std::size_t bytes_max;
    OnDamage on_damage = OnDamage::Warn;
    std::string_view loss{};   ///< What report_loss() tells the operator.
    std::int64_t version = 1;  ///< The newest format that this program reads.

    /// Returns an empty path if `directory` is empty, because the node then stores nothing.
    [[nodiscard]] std::string path(const std::string& directory, std::string node = {}) const;
    [[nodiscard]] constexpr StoredFile with_limit(std::size_t bytes) const {
        return {name, owner, bytes, on_damage, loss, version};
    }
};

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
[[nodiscard]] FileStatus inspect_stored(const StoredFile& file, const std::string& path,
                                        const ParseStored& parse);
/// Logs a fault. If the file's kind requires it, a corrupt file is kept as NAME.damaged.
void report_loss(const StoredFile& file, const std::string& path, const FileStatus& status);

/// Calls inspect_stored() with a parser that returns a Result<Value>.
template <class Value>
[[nodiscard]] Stored<Value> read_stored(const StoredFile& file, const std::string& path,
                                        const auto& parse) {
    std::optional<Value> value;
    const auto take = [&](std::string_view text, std::size_t* skipped) {
        return parse(text, skipped).map([&](auto parsed) { value.emplace(std::move(parsed)); });
    };
    FileStatus status = inspect_stored(file, path, take);
    return {std::move(status), std::move(value)};
}

/// Calls read_stored() and report_loss().
template <class Value>
[[nodiscard]] Stored<Value> load_stored(const StoredFile& file, const std::string& path,
                                        const auto& parse) {
    Stored<Value> stored = read_stored<Value>(file, path, parse);
    report_loss(file, path, stored);
    return stored;
}

}  // namespace scrimp::runtime

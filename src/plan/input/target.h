// Parses the target that serves a site: a port, an address with a port, a folder or a Unix socket.
// The parser keeps every part of its input, or rejects the input.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "base/result.h"
#include "service/application/application.h"

namespace scrimp::plan {

struct PortTarget {
    std::optional<service::Protocol> protocol{};  ///< Only if it was typed.
    std::string host{};  ///< An IP address without brackets, a name in lower case, or empty.
    std::uint16_t port = 0;
    friend bool operator==(const PortTarget&, const PortTarget&) = default;
};

struct FolderTarget {
    std::string path;  ///< Absolute.
    friend bool operator==(const FolderTarget&, const FolderTarget&) = default;
};

struct SocketTarget {
    std::string path;  ///< Absolute.
    friend bool operator==(const SocketTarget&, const SocketTarget&) = default;
};

using Target = std::variant<PortTarget, FolderTarget, SocketTarget>;

enum class FileKind : std::uint8_t { Other, Directory, Socket };

/// What the parser needs to know about the file system.
struct FileSystem {
    std::string working_directory;
    std::function<FileKind(const std::string& absolute_path)> kind_of;

    [[nodiscard]] std::string absolute(std::string_view path) const;
};

/// Accepts the targets of parse_target() that are not paths.
[[nodiscard]] Result<PortTarget> parse_port_target(std::string_view text);

/// Accepts "8080", "8080/udp", "nas.lan:5000", "https://[::1]:8443", "./site" and "unix:/run/a".
[[nodiscard]] Result<Target> parse_target(std::string_view typed, const FileSystem& files);

/// The target with all of its parts. parse_target() returns an equal target for this text.
[[nodiscard]] std::string target_text(const Target& target);

inline constexpr std::size_t targets_max = 16;

/// Reads one target, or several ports and devices that are separated by commas or spaces.
[[nodiscard]] Result<std::vector<Target>> parse_targets(std::string_view typed,
                                                        const FileSystem& files);

/// Returns true if the text lists only ports and devices, so that it can follow another target.
[[nodiscard]] bool is_port_list(std::string_view typed);

}  // namespace scrimp::plan

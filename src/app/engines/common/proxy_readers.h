// Finds out who has to read the files that are generated for the proxy. They may hold header values
// and password hashes, so nobody else should.
//
// nginx and HAProxy read their configuration as root, but nginx's workers read password files, and
// Caddy reads everything as its own user. So the files are given to the group of the proxy's
// processes that run as another user.
#pragma once

#include <sys/types.h>

#include <functional>
#include <optional>
#include <span>
#include <string>

#include "app/engines/common/processes.h"
#include "runtime/host/files.h"

namespace scrimp::app {

/// Readers for processes with these owners, in a program that runs as `self`. Everybody, if one
/// group does not cover them.
[[nodiscard]] runtime::FileReaders readers_among(std::span<const ProcessOwner> owners, uid_t self);

using FindReaders = std::function<runtime::FileReaders()>;

/// Looks for running processes of `program` at each call until there are some. Until then, it uses
/// the owner that `configured` returns. `starts_without_workers`: a single process does not tell
/// the group yet.
[[nodiscard]] FindReaders find_proxy_readers(
    const std::string& program, bool starts_without_workers,
    std::function<std::optional<ProcessOwner>()> configured);

/// Readers of a custom template's output, whose proxy is not known. An existing file keeps its
/// readers. A new file is readable by the group of its folder.
[[nodiscard]] runtime::FileReaders readers_of_unknown_proxy(const std::string& target);

}  // namespace scrimp::app

// Stores the configuration for the next boot (proxy/generator/boot_text.h) beside the current one.
//
// The replacement for the file NAME is `.NAME.at-boot`. scrimplb-boot.service renames it before the
// proxy starts. That needs neither the node, nor a valid configuration file, nor free disk space.
//
// `.NAME.at-boot-for` names the main target, and the generations that it may contain. The service
// discards the replacement if something else has written the target since then.
//
// `.NAME.containers` is the input note of the current configuration, for container_watch.h.
#pragma once

#include <functional>
#include <string>

#include "base/result.h"
#include "proxy/generator/generator.h"

namespace scrimp::app {

/// Creates a file with the permissions that the proxy needs.
using WriteProxyFile =
    std::function<Result<void>(const std::string& path, const std::string& text)>;

/// Stores `text` as the replacement for `target`, and likewise the files for TCP and UDP that are
/// derived from it. Each file is replaced atomically. `generations` are the current and the next
/// generation of the target, separated by a space.
[[nodiscard]] Result<void> write_boot_files(const proxy::Generator& generator,
                                            const std::string& target, const std::string& text,
                                            const std::string& generations,
                                            const WriteProxyFile& write);

[[nodiscard]] std::string container_note_path(const std::string& target);
/// Whether the target contains one of the generations for which these files were written.
[[nodiscard]] bool are_boot_files_current(const proxy::Generator& generator,
                                          const std::string& target);

/// Removes the replacements, if there are any, so that the next boot uses the current
/// configuration.
[[nodiscard]] Result<void> remove_boot_files(const proxy::Generator& generator,
                                             const std::string& target);

}  // namespace scrimp::app

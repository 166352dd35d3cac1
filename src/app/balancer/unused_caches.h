// Deletes the copies of caches that have been turned off. The proxy no longer knows their folders.
//
// This runs as root, in folders that the proxy's workers own. It therefore opens each folder
// relative to its parent, and never follows a link.
#pragma once

#include <string>
#include <string_view>

namespace scrimp::app {

/// Empties the folders of proxy::cache_folder() that the configuration `next` does not name. An
/// empty folder is removed a day later, because old workers fail a request if it is missing.
/// `previous` is the configuration that `next` replaces. Errors are ignored.
void remove_unused_caches(const std::string& first_folder, std::string_view next,
                          std::string_view previous);

}  // namespace scrimp::app

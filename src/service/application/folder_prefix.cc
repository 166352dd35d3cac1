#include "service/application/folder_prefix.h"

#include <algorithm>
#include <optional>
#include <string>

namespace scrimp::service {

void inherit_folder_prefix(Options& inner, const Options& folder) {
    inner.folder_prefix = folder.folder_prefix;
    if (folder.folder.empty() || folder.strip_prefix != true || inner.paths.empty() ||
        !folder.folder_prefix.empty()) {
        return;
    }
    const auto with_slash = [](const std::string& path) {
        return path.ends_with('/') ? path : path + "/";
    };
    const std::string own = with_slash(inner.paths.front());
    std::string longest;
    for (const std::string& path : folder.paths) {
        const std::string around = with_slash(path);
        if (own.starts_with(around)) longest = std::max(longest, around);
    }
    if (longest.empty() || longest == own) return;
    longest.pop_back();
    inner.folder_prefix = longest;
    inner.strip_prefix = longest.empty() ? std::nullopt : std::optional(true);
}

}  // namespace scrimp::service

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

std::string_view stripped_prefix(const Options& options, std::string_view path) {
    if (options.strip_prefix != true || !path.starts_with('/')) return {};
    const std::string& folder = options.folder_prefix;
    if (!folder.empty() && path.starts_with(folder + "/")) return folder;
    return path.substr(0, path.size() - (path.ends_with('/') ? 1 : 0));
}

}  // namespace scrimp::service

// Finds the routes that serve a folder, and the guards that bear on its .htaccess files.
#pragma once

#include <map>
#include <span>
#include <string>

#include "service/application/application.h"
#include "service/folders/htaccess_context.h"

namespace scrimp::service {

/// The keys are from folder_access_key().
using FolderSites = std::map<std::string, FolderSite>;

/// Each path with options of its own must be a separate application, as in a routing table. Closed
/// places belong in the list too.
[[nodiscard]] FolderSites folder_sites(std::span<const Application* const> applications);

}  // namespace scrimp::service

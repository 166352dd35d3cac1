// Decides which further URLs a restricted path in a served folder receives, so that its guard
// covers every URL of its file (service/application/page_path.h).
#pragma once

#include <string_view>
#include <vector>

#include "service/table/host_routes.h"

namespace scrimp::service {

/// Returns the path whose guard protects the file at `url`, without regard to aliases, or null. Of
/// two paths that differ only in case, it returns the restricted one.
[[nodiscard]] const RouteMatcher* file_owner(const HostRoutes& host, std::string_view url);

/// Returns true if `matcher` may allow a request that `other` rejects.
[[nodiscard]] bool is_weaker(const RouteMatcher& matcher, const RouteMatcher& other);

/// Returns true if both serve the same folder at the same URLs.
[[nodiscard]] bool share_folder(const RouteMatcher& a, const RouteMatcher& b);

/// Returns true if the path may be that of a file within the matcher's folder.
[[nodiscard]] bool names_file(const RouteMatcher& matcher);

/// A restricted path takes the other URLs of its file from the enclosing folder, unless it only
/// relaxes the guard of that folder. `host` must serve a folder.
[[nodiscard]] bool takes_aliases(const HostRoutes& host, const RouteMatcher& matcher);

/// Returns the matchers through which the host's restricted pages receive their data files. A file
/// is taken only from a path of the same folder that protects it less.
[[nodiscard]] std::vector<RouteMatcher> data_file_matchers(const HostRoutes& host);

}  // namespace scrimp::service

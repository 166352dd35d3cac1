// Copies the changes of a site's options to the site that its application has moved to.
#pragma once

#include <vector>

#include "service/sites/option_changes.h"

namespace scrimp::service {

/// Returns the copies of `change` for `site`, which `application` now serves. All backends make the
/// same copies, so a backend that moves later cannot undo a newer change.
///
/// If the site's path differs, the guard of an inner path protects both its old URL and the same
/// path below the new site. A guard that the new site cannot enforce, such as basic auth on a TCP
/// port, becomes a `deny` for all clients.
[[nodiscard]] std::vector<OptionChange> copies_for_site(const OptionChange& change,
                                                        const Application& application,
                                                        const SiteKey& site);

}  // namespace scrimp::service

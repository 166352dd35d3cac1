// Finds the applications of this machine that receive the requests for a site.
#pragma once

#include <string>
#include <vector>

#include "base/result.h"
#include "plan/sites/facts.h"
#include "service/input/site.h"

namespace scrimp::plan {

/// Points into the list of applications.
struct Selection {
    std::vector<const LocalApplication*> instances{};  ///< Never empty.
    std::string domain{};
    std::string path{};  ///< Without a final slash.
    /// The path lies within one of the application's own paths, or is one of several.
    bool is_inner = false;
    bool is_by_name = false;  ///< The user typed the application's name instead of a domain.
};

/// Without a typed port, the site is on port 443, unless the domain has only one other port. The
/// first domain of `site` may also be the name of an application. A name without a path selects all
/// of the application's paths, and so does a domain on which the machine has no other application.
[[nodiscard]] Result<Selection> select_site(const service::Site& site,
                                            const std::vector<LocalApplication>& applications);

/// The applications that serve the selected URL on another listen port, from the same target. The
/// usual example is a site that is also served without TLS.
[[nodiscard]] std::vector<Selection> select_twins(
    const Selection& selection, const std::vector<LocalApplication>& applications);

}  // namespace scrimp::plan

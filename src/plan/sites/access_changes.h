// Compares who can reach each site in two routing tables, and describes the difference.
#pragma once

#include <string>
#include <vector>

#include "plan/sites/evaluation.h"
#include "service/routing/host_index.h"

namespace scrimp::plan {

/// The site, with the scheme and port that `application` has.
[[nodiscard]] LabeledSite labeled(const service::SiteKey& site,
                                  const service::Application& application);

/// The guards by which `options` admit a client that `guard` rejects.
[[nodiscard]] std::vector<std::string> weakened_keys(const service::Options& options,
                                                     const service::Options& guard);

/// Every site whose visitors differ, including those that move to or from a wildcard or a shorter
/// path. A path is left out if the path around it has the same change. The closed applications of
/// the tables must have their guards.
[[nodiscard]] std::vector<AccessChange> compare_access(const service::HostIndex& before,
                                                       const service::HostIndex& after);

}  // namespace scrimp::plan

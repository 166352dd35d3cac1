// Compares who can reach each site in two routing tables, and describes the difference.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "plan/sites/evaluation.h"
#include "service/table/route_index.h"

namespace scrimp::plan {

/// Limits the time for which one proposal can occupy a balancer to a fraction of a second.
inline constexpr std::size_t comparisons_max = 200'000;

/// The site, with the scheme and port that `application` has.
[[nodiscard]] LabeledSite labeled(const service::SiteKey& site,
                                  const service::Application& application);

/// The guards by which `options` admit a client that `guard` rejects.
[[nodiscard]] std::vector<std::string> weakened_keys(const service::Options& options,
                                                     const service::Options& guard);

/// Every site whose visitors differ, including those that move to or from a wildcard or a shorter
/// path. A path is left out if the path around it has the same change. The closed applications of
/// the tables must have their guards. Returns nothing if that takes more than comparisons_max
/// steps.
[[nodiscard]] std::optional<std::vector<AccessChange>> compare_access(
    const service::RouteIndex& before, const service::RouteIndex& after);

}  // namespace scrimp::plan

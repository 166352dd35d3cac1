// Predicts which sites lose their cache or their copies through a change, and words the result.
//
// It applies the rules of service::SiteCaches to both tables, as if every target were healthy.
#pragma once

#include <set>
#include <span>
#include <string>
#include <vector>

#include "service/table/routing_table.h"

namespace scrimp::plan {

/// Sites as service::site_text() writes them.
struct CacheChanges {
    std::set<std::string> turned_off{};
    std::set<std::string> emptied{};
};

/// A proposal lacks the error and maintenance pages, so the tables cannot show every change.
/// `outdated` is the result of outdated_caches() for the complete applications.
[[nodiscard]] CacheChanges compare_caches(const service::RoutingTable& before,
                                          const service::RoutingTable& after,
                                          const std::set<std::string>& outdated = {});

/// Returns the lower-case names of the applications in `after` that get other pages or domains.
[[nodiscard]] std::set<std::string> outdated_caches(std::span<const service::Application> before,
                                                    std::span<const service::Application> after);

/// Returns a line for the command's report, or "" if no cache is affected.
[[nodiscard]] std::string cache_changes_text(const CacheChanges& changes);

/// Lists the sites whose copies end after a drain of the named applications, or of all if `names`
/// is empty. `applications` have their paths apart. The result is "" if there are no such sites.
[[nodiscard]] std::string drained_caches(std::span<const service::Application> applications,
                                         const std::set<std::string>& names);

}  // namespace scrimp::plan

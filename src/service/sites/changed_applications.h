// Applies the cluster's option changes to the applications of one backend.
//
// Cost: one lookup for each site, and one comparison of all options for each site on a domain that
// has changes.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "service/sites/site_memory.h"

namespace scrimp::service {

class RouteIndex;
struct RouteMatcher;

/// An option whose announced value is not the one in force.
struct SupersededOption {
    SiteOption option;
    std::string origin;      ///< See OptionChange::origin().
    bool is_weaker = false;  ///< See falls_short().
    SharedOptions announced{};
    friend auto operator<=>(const SupersededOption&, const SupersededOption&) = default;
};

/// Returns true if the option `key` protects a site less than `wanted` would, or lacks one of its
/// passwords. A stale password or authority was replaced on purpose, so it does not count.
[[nodiscard]] bool falls_short(std::string_view key, const Options& served, const Options& wanted,
                               bool is_stale);

struct ChangedApplications {
    std::vector<Application> applications;  ///< Sorted and unique.
    std::vector<SupersededOption> superseded;
};

/// `announced` is as with_paths_apart() returns it. A path with changes becomes an application of
/// its own, and so do domains whose changes differ. Returns nothing if no change concerns them.
[[nodiscard]] std::optional<ChangedApplications> apply_changes(
    std::span<const Application> announced, const SiteMemory& sites);

/// Returns the applications of a machine's files with their paths apart and the changes applied.
[[nodiscard]] std::vector<Application> effective_applications(std::vector<Application> configured,
                                                              const SiteMemory& sites);

/// Sets Options::has_newer_guard where only a change gives a site a guard that version 0.5.0 cannot
/// read, as it does for a container. `announced` must have their paths apart.
void mark_newer_guards(std::vector<Application>& announced, const SiteMemory& sites);

/// Returns the route or closed site to which the change applies, or null.
[[nodiscard]] const RouteMatcher* receiver_of_change(const RouteIndex& index,
                                                     const OptionChange& change);

}  // namespace scrimp::service

// The commands with which an operator changes a balancer's record. The table follows at once.
//
// `subject` is as is_called() takes it. `member` has sent the command, and must be allowed to
// announce the sites. It is empty for a command on this balancer.
#pragma once

#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <string_view>

#include "service/routing/registry.h"

namespace scrimp::service {

/// Makes the cached copies of the subject unreachable. Returns the number of emptied routes.
std::size_t purge_caches(Registry& registry, Instant now, std::string_view subject,
                         const std::string& member);
/// Empties the caches that have none of these epochs.
void keep_caches(Registry& registry, Instant now, const std::set<std::uint64_t>& epochs);
/// Returns the subject to its primaries. The result is its number of applications with a standby.
Result<std::size_t> fail_back(Registry& registry, Instant now, std::string_view subject,
                              const std::string& member);
/// Ends the protection of lost_guards.h, so that the announced guards apply again.
void accept_lost_guards(Registry& registry, Instant now);

}  // namespace scrimp::service

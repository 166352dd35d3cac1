#include "service/queries/missed_purges.h"

#include <utility>

#include <fmt/format.h>

#include "service/sites/site_caches.h"

namespace scrimp::service {

std::vector<std::string> MissedPurges::add(const std::string& balancer,
                                           std::vector<Application> applications,
                                           const std::set<std::string>& deployed) {
    std::set<std::string> cached;
    for (const Application& each : with_paths_apart(std::move(applications))) {
        if (deployed.contains(each.name.text()) && is_cacheable(each))
            cached.insert(each.name.text());
    }
    std::vector<std::string> warnings;
    warnings.reserve(cached.size());
    for (const std::string& application : cached) {
        pending_[{balancer, application}].tries = 0;
        warnings.push_back(fmt::format(
            "warning: {0} is offline, and may have cached copies of {1}. This node empties them "
            "when {0} is back. If this node restarts before that, run `scrimplb purge {1}`. "
            "If {0} is gone for good, run `scrimplb force-leave {0}`.",
            balancer, application));
    }
    return warnings;
}

std::vector<MissedPurges::Purge> MissedPurges::begin_calls(const std::string& balancer) {
    std::vector<Purge> calls;
    for (auto& [purge, progress] : pending_) {
        if (purge.balancer == balancer && !std::exchange(progress.is_open, true))
            calls.push_back(purge);
    }
    return calls;
}

std::optional<std::string> MissedPurges::handle_response(
    const Purge& purge, const std::optional<PurgeResponse>& response) {
    Progress& progress = pending_.at(purge);
    progress.is_open = false;
    const bool is_emptied = response && response->caches > 0;
    if (!is_emptied && ++progress.tries < missed_purge_tries) return std::nullopt;
    pending_.erase(purge);
    if (is_emptied) return std::nullopt;
    return fmt::format(
        "{0} has not confirmed that it emptied its cache of {1}; if it has a cache, run `scrimplb "
        "purge {1}`",
        purge.balancer, purge.application);
}

}  // namespace scrimp::service

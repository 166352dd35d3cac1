#include "service/routing/site_verdict.h"

#include <algorithm>
#include <map>
#include <tuple>

namespace scrimp::service {
namespace {

SiteCause cause_of(const UpstreamStatus& upstream) {
    switch (upstream.condition.state) {
        case Availability::Draining:
        case Availability::Maintenance:
            return SiteCause::TakenOut;
        case Availability::Unhealthy:
        case Availability::Unavailable:
            return SiteCause::Failing;
        case Availability::Initial:
            return SiteCause::Starting;
        case Availability::Healthy:
            break;
    }
    return upstream.in_rotation ? SiteCause::None : SiteCause::HeldBack;
}

/// Prefers a maintenance to a drain, and then the latest one.
std::size_t last_taken_out(std::span<const UpstreamStatus> upstreams) {
    const auto last = std::ranges::max_element(upstreams, {}, [](const UpstreamStatus& each) {
        return std::tuple(!each.is_reserve, each.condition.state == Availability::Maintenance,
                          each.since);
    });
    return static_cast<std::size_t>(last - upstreams.begin());
}

}  // namespace

SiteVerdict site_verdict(std::span<const UpstreamStatus> upstreams) {
    using enum SiteCause;
    SiteVerdict verdict;
    std::map<SiteCause, std::size_t> first_with;
    const bool is_served = std::ranges::any_of(upstreams, &UpstreamStatus::in_rotation);
    for (std::size_t at = 0; at < upstreams.size(); ++at) {
        const UpstreamStatus& each = upstreams[at];
        if (each.refusal != nullptr) first_with.emplace(Refused, at);
        // Each balancer may have an instance for itself.
        if (each.is_reserve || (is_served && each.condition.reason == reason::local)) continue;
        const SiteCause cause = cause_of(each);
        if (cause != None) first_with.emplace(cause, at);
        verdict.failing += cause == Failing ? 1U : 0U;
        if (each.in_rotation) {
            verdict.traffic = std::max(
                verdict.traffic, cause == None ? SiteTraffic::Healthy : SiteTraffic::Unproven);
        }
    }
    if (verdict.traffic == SiteTraffic::Healthy) first_with.erase(Starting);
    if (verdict.traffic == SiteTraffic::None) {
        // Only a healthy upstream could serve the site, so the reason why it does not comes first.
        if (first_with.contains(HeldBack)) {
            first_with.erase(first_with.begin(), first_with.lower_bound(Refused));
        } else {
            first_with.erase(Refused);
        }
        if (first_with.contains(TakenOut)) first_with[TakenOut] = last_taken_out(upstreams);
    }
    if (!first_with.empty()) std::tie(verdict.cause, verdict.upstream) = *first_with.begin();
    return verdict;
}

}  // namespace scrimp::service

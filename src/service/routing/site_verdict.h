// Decides whether a site has traffic, and which one problem explains its state.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>

#include "service/upstreams/upstream_history.h"

namespace scrimp::service {

enum class SiteTraffic : std::uint8_t {
    None,
    Unproven,  ///< Only upstreams that fail or are starting receive requests.
    Healthy,
};

/// The most serious cause comes first.
enum class SiteCause : std::uint8_t {
    Failing,
    Starting,
    Refused,   ///< The upstream has a Refusal.
    HeldBack,  ///< The upstream is healthy, and out of rotation.
    TakenOut,  ///< An operator has drained the upstream, or put it into maintenance.
    None,
};

struct SiteVerdict {
    SiteTraffic traffic = SiteTraffic::None;
    SiteCause cause = SiteCause::None;
    std::size_t upstream = 0;  ///< The index of the upstream that has the cause.
    std::size_t failing = 0;   ///< The number of upstreams that fail.
    friend bool operator==(const SiteVerdict&, const SiteVerdict&) = default;
};

/// Upstreams in reserve do not count, unless they are refused.
[[nodiscard]] SiteVerdict site_verdict(std::span<const UpstreamStatus> upstreams);

}  // namespace scrimp::service

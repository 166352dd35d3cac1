// Judges the sites of a balancer from its routes, its upstreams and the state of its proxy.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "admin/judgement/site.h"
#include "admin/judgement/situation.h"

namespace scrimp::admin {

/// If all backends of a site drain for longer, it is down.
inline constexpr std::int64_t deployment_seconds = 60;

/// Returns a site for each route, followed by the sites without a backend.
[[nodiscard]] std::vector<Site> judge_routed_sites(const Situation& situation);

inline constexpr std::string_view upstream_fails = "failing";
/// The name of the backend's state, or upstream_fails if it is healthy and nearly all its requests
/// fail.
[[nodiscard]] std::string_view word_of(const UpstreamRow& upstream);

}  // namespace scrimp::admin

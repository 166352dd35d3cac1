// A barrier keeps visitors from a site that the proxy serves, as a closed port or a deleted DNS
// record does.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "admin/judgement/site.h"

namespace scrimp::admin {

struct Barrier {
    std::string domain{};
    std::uint16_t port = 0;
    bool is_udp = false;
    Problem problem{};
    bool is_partial = false;  ///< Visitors still reach the site through another address.
    friend bool operator==(const Barrier&, const Barrier&) = default;
};
void visit_fields(StructFields& json, Barrier& barrier);

/// Marks a site as down if barriers close all of its domains and it has no visitors. Otherwise, a
/// barrier makes it degraded.
void apply_barriers(std::span<const Barrier> barriers, std::vector<Site>& sites);

}  // namespace scrimp::admin

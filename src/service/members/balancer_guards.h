// Compares the guards in the `applications` settings of two balancers.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "service/members/policy.h"
#include "text/struct_fields.h"

namespace scrimp::service {

struct BalancerGuard {
    std::string subject{};  ///< The key in `applications`.
    std::string key{};
    std::string
        digest{};  ///< It is empty for `null`, which declares that the difference is intended.
};
void visit_fields(StructFields& json, BalancerGuard& guard);

[[nodiscard]] std::vector<BalancerGuard> balancer_guards(const RoutingPolicy& policy);

/// Returns a text such as "allow of wiki.example" for each difference.
[[nodiscard]] std::vector<std::string> differing_guards(std::span<const BalancerGuard> own,
                                                        std::span<const BalancerGuard> other);

/// Returns the access rules as the `applications` setting of a new balancer. Returns null if there
/// are none, or if one of them needs a file.
[[nodiscard]] Json portable_guards(const RoutingPolicy& policy);

}  // namespace scrimp::service

#include "service/routing/guard_refusals.h"

#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "service/application/access_control.h"
#include "service/table/places.h"
#include "text/text_format.h"

namespace scrimp::service {
namespace {

/// Explains why the claim's own guard does not apply alone. The result is empty if that is unknown.
/// `sides` are two claims of its group, whose guards differ if any do.
std::string dispute(const Claim& claim, const RouteGroup& group, const std::array<Claim, 2>& sides,
                    std::span<const StandingGuard* const> standing, const RoutingPolicy& policy) {
    const Options& own = *claim.application->options;
    const auto text = [&](const Application& other, const std::string& member) {
        const std::string keys = shortened_list(guard_difference(own, *other.options));
        return fmt::format("{}: {} announces a different value",
                           keys.empty() ? "access rules" : keys, member);
    };
    for (const Claim& other : sides) {
        if (!has_same_guard(own, *other.application->options))
            return text(*other.application, *other.member_name);
    }
    for (const StandingGuard* const& each : standing) {
        if (each->is_known && has_same_guard(own, *each->application->options)) continue;
        if (!each->is_gone) return text(*each->application, *each->member_name);
        // The holder of an unreadable rule is only remembered from before an upgrade. Its next
        // announcement replaces the rule.
        const auto is_holder = [&](const Claim& other) {
            return *other.member_name == *each->member_name;
        };
        if (!each->is_known && std::ranges::any_of(group.claims, is_holder)) continue;
        Options guard = *each->application->options;
        if (each->has_revoked_user) refuse_everybody(guard);
        const GuardFacts alone{.site = *claim.application, .standing = {&each, 1}};
        const auto keys = each->is_shadowed || each->has_revoked_user
                              ? weaker_rules(own, guard)
                              : guard_difference(own, *decide_guards(alone, policy).options);
        if (keys.empty()) continue;
        return fmt::format(
            "{}: the rule of {}, which no longer serves the site, still applies; set the key here, "
            "or drop that rule on a balancer: scrimplb release {}{}",
            keys.front(), *each->member_name, each->application->domains.front().text(),
            paths_of(*each->application).front());
    }
    return "";
}

}  // namespace

void explain_guards(Planning& planning, const RouteGroup& group,
                    std::span<const StandingGuard* const> standing, const GuardDecision& decision) {
    const std::string& name = group.application.name.text();
    const Claim& first = group.claims.front();
    const auto differs = [&first](const Claim& each) {
        return !has_same_guard(*each.application->options, *first.application->options);
    };
    const std::array sides{first, std::ranges::max(group.claims, {}, differs)};
    for (const Claim& claim : group.claims) {
        if (decision.unenforceable) {
            planning.refusals.add(*claim.member_name, name,
                                  decision.unenforceable->reason + "; " +
                                      *standing.front()->member_name + " announces it");
        }
        if (claim.only_guards || has_same_guard(*claim.application->options, *decision.options))
            continue;
        const std::string reason = dispute(claim, group, sides, standing, planning.policy());
        if (!reason.empty()) planning.refusals.add(*claim.member_name, name, reason, true);
    }
}

}  // namespace scrimp::service

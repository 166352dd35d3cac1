#include "service/routing/site_guards.h"

#include <algorithm>
#include <ranges>
#include <utility>

#include "service/application/access_control.h"
#include "service/table/login_services.h"
#include "service/table/places.h"

namespace scrimp::service {

GuardDecision decide_guards(const GuardFacts& facts, const RoutingPolicy& policy) {
    using enum GuardReason;
    GuardDecision decision{facts.site.options};
    const auto edit = [&decision](GuardReason reason, const auto& change) {
        SharedOptions changed = decision.options.edited(change);
        if (!has_same_guard(*changed, *decision.options))
            decision.reason = std::max(decision.reason, reason);
        decision.options = std::move(changed);
    };
    const auto reject_all = [&](GuardReason reason) {
        edit(reason, refuse_everybody);
        decision.reason = reason;
    };
    const auto close = [&decision](GuardReason reason, SiteAccess access = SiteAccess::Closed) {
        decision.reason = reason;
        decision.access = access;
        return std::move(decision);
    };

    // Rule 8: if backends disagree, the strictest guard applies.
    if (!facts.backends.empty()) {
        edit(Strictest, [&](Options& options) { merge_guards(options, facts.backends); });
        const auto is_closed = [](const Options* each) { return refuses_everybody(*each); };
        if (refuses_everybody(*decision.options) && std::ranges::none_of(facts.backends, is_closed))
            decision.reason = NoCommonClient;
    }

    if (!facts.standing.empty()) {
        // A running backend counts like any other, even if this balancer does not route to it.
        const SharedOptions of_routed = decision.options;
        std::vector<const Options*> running{&*of_routed};
        for (const StandingGuard* const each : facts.standing) {
            const Options& guard = *each->application->options;
            if (each->is_known && !each->is_gone) running.push_back(&guard);
            if (each->has_revoked_user || !missing_guards(*of_routed, guard).empty())
                decision.relied_on.push_back(each);
        }
        edit(Remembered, [&](Options& options) {
            merge_guards(options, running);
            if (!needs_either(options) && options.satisfy == Satisfy::Any) options.satisfy.reset();
        });

        // Rule 9: the guard of a backend that is gone stays, unless a running one has that key.
        // These guards are sorted by path, and a path's own guard precedes those around it.
        const bool has_bans = !decision.options->deny.empty();
        for (const StandingGuard* const each : std::views::reverse(facts.standing)) {
            if (!each->is_gone) continue;
            const Options& guard = *each->application->options;
            edit(Remembered, [&](Options& options) {
                // The links may be inherited, and must not pass a path's own guard.
                const bool guards_path = paths_of(*each->application).front() != "/" &&
                                         has_allow_or_login(guard) && !guard.share;
                if (guards_path && !missing_guards(options, guard).empty()) options.share.reset();
                add_missing_rules(options, guard);
                if (each->is_shadowed || !has_bans) add_bans(options, guard);
            });
            if (each->has_revoked_user ||
                (each->is_shadowed && !weaker_rules(*decision.options, guard).empty()))
                reject_all(WeakerThanRemembered);
        }

        // A guard that cannot be read or enforced must not leave the site open.
        if (!has_guard(*decision.options) &&
            !std::ranges::all_of(facts.standing, &StandingGuard::is_known))
            reject_all(Unreadable);
        Application guarded = facts.site;
        guarded.options = decision.options;
        decision.unenforceable = unsupported(policy, guarded);
        if (decision.unenforceable) return close(Unenforceable);
    }

    // Rules 2 and 4: an old file must not bring back access that a change has revoked.
    if (facts.lacks_changes) return close(ChangesMissing);
    if (facts.findings.is_weakened) reject_all(RecordLost);
    if (facts.findings.has_conflict) reject_all(Conflict);
    // A custom template may not implement `deny`, with which a site rejects all clients.
    if (refuses_everybody(*decision.options) &&
        std::ranges::count(policy.unheeded, option_key::deny) > 0)
        return close(decision.reason);

    // No request passes an authentication service that cannot reject it.
    if (facts.findings.login == LoginState::AllowsEveryone)
        return close(LoginAllowsEveryone, SiteAccess::OnlyWithoutLogin);
    if (facts.findings.login == LoginState::Missing) {
        const bool has_open_part = has_requests_without_login(*decision.options);
        return close(LoginMissing,
                     has_open_part ? SiteAccess::OnlyWithoutLogin : SiteAccess::Closed);
    }
    return decision;
}

}  // namespace scrimp::service

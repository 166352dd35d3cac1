#include "service/routing/planning.h"

#include <iterator>

#include <fmt/format.h>

namespace scrimp::service {

void RefusalList::add(const std::string& member_name, std::string_view application,
                      const RefusalCause& cause, bool is_served) {
    Page& page = pages_[member_name];
    page.first.insert({member_name, std::string(application), cause.reason, is_served, cause.kind});
    if (page.first.size() <= refusals_per_member_max) return;
    page.first.erase(std::prev(page.first.end()));
    ++page.left_out;
}

std::vector<Refusal> RefusalList::take() {
    std::vector<Refusal> all;
    for (const auto& [member_name, page] : std::exchange(pages_, {})) {
        all.insert(all.end(), page.first.begin(), page.first.end());
        if (page.left_out == 0) continue;
        all.back() = {member_name, "others",
                      fmt::format("{} more applications are not routed", page.left_out + 1)};
    }
    std::ranges::sort(all);
    return all;
}

GuardDecision Planning::decide(const GuardFacts& guard_facts) {
    GuardDecision decision = decide_guards(guard_facts, policy());
    const Application& site = guard_facts.site;
    if (decision.reason != GuardReason::Announced)
        guard_reasons[{site.name, SiteKey::first_of(site)}] = decision.reason;
    for (const StandingGuard* const each : decision.relied_on)
        plan.edits->relied_on.insert(SiteKey::first_of(*each->application));
    return decision;
}

}  // namespace scrimp::service

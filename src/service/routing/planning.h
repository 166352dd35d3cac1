// What the steps of plan_routes() share while they build one plan.
#pragma once

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "service/routing/plan.h"

namespace scrimp::service {

/// Keeps the first few refusals of each member, in sort order, and counts the rest.
class RefusalList {
  public:
    void add(const std::string& member_name, std::string_view application,
             const RefusalCause& cause, bool is_served = false);
    /// Returns the refusals, sorted, at most refusals_per_member_max a member. If there are more,
    /// the last one says how many.
    [[nodiscard]] std::vector<Refusal> take();

  private:
    struct Page {
        std::set<Refusal> first;
        std::size_t left_out = 0;
    };
    std::map<std::string, Page> pages_;
};

struct Planning {
    const RoutingFacts& facts;
    const RoutingTable& previous;
    Instant now;
    std::vector<SiteMemory::Announced> admitted = admitted_applications(facts.members);
    RoutingPlan plan{.edits = std::make_unique<LedgerEdits>()};
    RefusalList refusals{};
    /// By the name and the first site of a route. GuardReason::Announced is left out.
    std::map<std::pair<Name, SiteKey>, GuardReason> guard_reasons{};

    [[nodiscard]] const RoutingPolicy& policy() const { return facts.settings.policy; }
    [[nodiscard]] const SiteMemory& sites() const { return facts.ledger.sites; }
    void expire_at(Instant time) { plan.valid_until = std::min(plan.valid_until, time); }
    /// Calls decide_guards(), and notes the reason.
    [[nodiscard]] GuardDecision decide(const GuardFacts& guard_facts);
};

}  // namespace scrimp::service

#include "service/routing/site_guards.h"

#include <array>

#include <gtest/gtest.h>

#include "service/application/access_control.h"

namespace scrimp::service {
namespace {

Application site_allowing(const char* network) {
    return {.name = *Name::parse("vault"),
            .listen_port = 443,
            .application_port = 8080,
            .domains = {*Domain::parse("vault.example")},
            .options = SharedOptions(Options{.allow = {*parse_network(network)}})};
}

TEST(SiteGuards, are_the_strictest_of_the_backends) {
    const Application wide = site_allowing("10.0.0.0/8");
    const Application narrow = site_allowing("10.1.0.0/16");
    const std::array backends{&*wide.options, &*narrow.options};
    const GuardDecision decision = decide_guards({wide, backends}, {});
    EXPECT_EQ(decision.options->allow, narrow.options->allow);
    EXPECT_EQ(decision.reason, GuardReason::Strictest);
    EXPECT_EQ(decision.access, SiteAccess::AllRequests);
}

TEST(SiteGuards, do_not_conflict_if_a_backend_itself_rejects_everybody) {
    const Application home = site_allowing("10.0.0.0/8");
    const Application hotel = site_allowing("192.0.2.0/24");
    const SharedOptions closed = home.options.edited(refuse_everybody);
    EXPECT_EQ(decide_guards({home, std::array{&*home.options, &*hotel.options}}, {}).reason,
              GuardReason::NoCommonClient);
    const GuardDecision decision = decide_guards({home, std::array{&*home.options, &*closed}}, {});
    EXPECT_EQ(decision.reason, GuardReason::Strictest);
    EXPECT_TRUE(refuses_everybody(*decision.options));
}

TEST(SiteGuards, close_a_site_if_its_template_cannot_reject_all_clients) {
    const Application home = site_allowing("10.0.0.0/8");
    const Application hotel = site_allowing("192.0.2.0/24");
    const std::array backends{&*home.options, &*hotel.options};
    for (const GuardFacts& facts :
         {GuardFacts{home, backends}, GuardFacts{.site = home, .findings = {.has_conflict = true}},
          GuardFacts{.site = home, .findings = {.is_weakened = true}}}) {
        RoutingPolicy policy;
        EXPECT_TRUE(refuses_everybody(*decide_guards(facts, policy).options));
        EXPECT_EQ(decide_guards(facts, policy).access, SiteAccess::AllRequests);
        policy.unheeded = {option_key::deny};
        EXPECT_EQ(decide_guards(facts, policy).access, SiteAccess::Closed);
    }
}

}  // namespace
}  // namespace scrimp::service

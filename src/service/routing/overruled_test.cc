#include "service/routing/overruled.h"

#include <gtest/gtest.h>

#include "service/routing/registry_fixture_test.h"

namespace scrimp::service {
namespace {

TEST(Overruled, names_the_option_and_the_machines_that_announce_another_value) {
    const Domain domain = Domain::parse("shop.example").value();
    Hearing cluster;
    const auto announce = [&](const std::string& member, const Options& options) {
        const Application shop{.name = Name::parse("shop").value(),
                               .listen_port = 443,
                               .application_port = 8080,
                               .domains = {domain},
                               .options = SharedOptions(options)};
        cluster.tell(Change::Joined, member, encode_metadata(Role::Backend, {shop}).value().bytes);
    };
    announce("b1", {});
    announce("b2", {.allow = {parse_network("10.0.0.0/8").value()}});
    announce("b3", {});
    const RoutingPlan& plan = cluster.registry.plan();
    EXPECT_EQ(overruled_options(plan, "b1", domain, 443),
              (std::vector<OverruledOption>{{"", "allow", {"b2"}}}));
    EXPECT_TRUE(overruled_options(plan, "b2", domain, 443).empty());
    EXPECT_TRUE(overruled_options(plan, "b1", domain, 8443).empty());

    announce("b4", {.allow = {parse_network("192.168.0.0/16").value()}});
    EXPECT_EQ(overruled_options(cluster.registry.plan(), "b1", domain, 443),
              (std::vector<OverruledOption>{{"", "allow", {"b2", "b4"}, "", true}}));
}

}  // namespace
}  // namespace scrimp::service

// Routes whose requests wait while a deployment replaces a container.
#include <gtest/gtest.h>

#include "service/queries/list_fixture_test.h"
#include "service/routing/registry.h"

namespace scrimp::service {
namespace {

class ReplacedContainer : public testing::Test {
  protected:
    void SetUp() override {
        registry_.configure(
            now_, [&](RoutingSettings& settings) { settings.policy = {.holds_requests = true}; });
    }

    /// Announces the container, and describes the resulting route.
    std::string route_after(std::uint16_t port, const Condition& condition) {
        Application shop = make_applications("shop", 1).front();
        shop.application_port = port;
        const auto metadata =
            encode_metadata(Role::Backend, {shop}, {.conditions = {{shop.name, condition}}});
        registry_.handle_event(now_,
                               event_of(swim::Change::Updated, "b1", "10.0.0.1", metadata->bytes));
        now_ += std::chrono::seconds{1};
        registry_.handle_deadline(now_);
        const std::vector<Route>& routes = registry_.table().routes;
        if (routes.empty() || routes[0].upstreams.empty()) return "closed";
        return (routes[0].is_held ? "held at " : "served at ") +
               std::to_string(routes[0].upstreams[0].endpoint.port);
    }

    const Condition deploying_ = deploying_condition(std::chrono::seconds{30});
    Registry registry_;
    Instant now_{};
};

TEST_F(ReplacedContainer, is_held_at_its_previous_address_until_it_has_a_new_one) {
    EXPECT_EQ(route_after(8080, {}), "served at 8080");
    EXPECT_EQ(route_after(8080, deploying_), "held at 8080");
    EXPECT_EQ(route_after(discard_port, deploying_), "held at 8080");
    EXPECT_EQ(route_after(8081, deploying_), "held at 8081");
    EXPECT_EQ(route_after(8081, {}), "served at 8081");
}

TEST_F(ReplacedContainer, loses_its_previous_address_when_the_deployment_fails) {
    route_after(8080, deploying_);
    EXPECT_EQ(route_after(discard_port, deploying_), "held at 8080");
    EXPECT_EQ(route_after(discard_port, {Availability::Unhealthy, "Target.Container"}), "closed");
    EXPECT_EQ(route_after(discard_port, deploying_), "closed");
}

}  // namespace
}  // namespace scrimp::service

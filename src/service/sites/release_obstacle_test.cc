#include "service/sites/release_obstacle.h"

#include <set>
#include <vector>

#include <gtest/gtest.h>

#include "service/routing/registry_fixture_test.h"

namespace scrimp::service {
namespace {

/// b1 and b2 have two applications each. The subject is the first application.
std::string obstacle_with(const std::set<std::string>& offline, std::size_t backends = 2,
                          BackendPresence absence = BackendPresence::Offline) {
    const auto applications = make_applications("shop", 2);
    std::vector<UpstreamStatus> upstreams{{.application = &applications[1], .member_name = "b0"}};
    for (std::size_t number = 1; number <= backends; ++number) {
        for (const Application& each : applications) {
            upstreams.push_back(
                {.application = &each, .member_name = "b" + std::to_string(number)});
        }
    }
    return release_obstacle(upstreams, applications[0].name.folded(),
                            [&](const std::string& member) {
                                return offline.contains(member) ? absence
                                                                : BackendPresence::Running;
                            })
        .value_or("none");
}

TEST(ReleaseObstacle, ignores_the_backends_of_other_sites) {
    EXPECT_EQ(obstacle_with({}, 0), "none");
}

TEST(ReleaseObstacle, does_not_call_an_unconfirmed_backend_running_or_offline) {
    EXPECT_TRUE(obstacle_with({"b1"}, 1, BackendPresence::Unconfirmed)
                    .starts_with("this balancer has just started, and has not yet heard from b1,"));
}

TEST(ReleaseObstacle, names_every_running_backend) {
    EXPECT_TRUE(obstacle_with({}).starts_with("b1, b2 still announce '")) << obstacle_with({});
}

TEST(ReleaseObstacle, does_not_advise_force_leave_while_a_backend_is_running) {
    const std::string obstacle = obstacle_with({"b1"});
    EXPECT_TRUE(obstacle.starts_with("b2 still announces '")) << obstacle;
    EXPECT_EQ(obstacle.find("force-leave"), std::string::npos);
}

TEST(ReleaseObstacle, advises_force_leave_for_each_offline_backend) {
    EXPECT_TRUE(obstacle_with({"b1"}, 1).ends_with("run `scrimplb force-leave b1` first"));
    const std::string obstacle = obstacle_with({"b1", "b2"});
    EXPECT_TRUE(obstacle.starts_with("b1, b2 are offline")) << obstacle;
    EXPECT_TRUE(obstacle.ends_with("each of them, starting with `scrimplb force-leave b1`"));
}

}  // namespace
}  // namespace scrimp::service

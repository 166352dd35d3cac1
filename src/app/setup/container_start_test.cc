#include "app/setup/container_start.h"

#include <gtest/gtest.h>

namespace scrimp::app {
namespace {

class ContainerUnits : public testing::Test {
  protected:
    using Steps = std::vector<std::string>;

    Result<void> start() {
        const auto run = [this](const std::vector<std::string>& argv, Duration timeout) {
            steps_.push_back(argv.at(1));
            return check_time_ < timeout ? check_ : fail("it took too long and was stopped");
        };
        const auto start_unit = [this](const std::string& unit) {
            steps_.push_back(unit);
            return Result<void>();
        };
        return start_container_units({.units = {"podman.socket", "scrimplb-containers"},
                                      .role = "backend",
                                      .run = run,
                                      .start_unit = start_unit});
    }

    Result<std::string> check_;
    Duration check_time_{};
    Steps steps_;
};

TEST_F(ContainerUnits, the_watcher_starts_after_a_check_that_takes_minutes) {
    check_time_ = std::chrono::minutes{2};
    EXPECT_TRUE(start());
    EXPECT_EQ(steps_, (Steps{"podman.socket", "--record", "scrimplb-containers"}));
}

TEST_F(ContainerUnits, the_watcher_does_not_start_after_a_failed_check) {
    check_ = fail("the disk is full");
    const Result<void> started = start();
    ASSERT_FALSE(started);
    EXPECT_TRUE(started.error().message.ends_with(
        "the disk is full. Fix this, then run: scrimplb setup backend --containers"));
    EXPECT_EQ(steps_, (Steps{"podman.socket", "--record"}));
}

TEST_F(ContainerUnits, the_watcher_does_not_start_after_a_check_that_hangs) {
    check_time_ = std::chrono::hours{1};
    EXPECT_FALSE(start());
    EXPECT_EQ(steps_, (Steps{"podman.socket", "--record"}));
}

}  // namespace
}  // namespace scrimp::app

// Whether the proxy goes on with what it was given.
#include <gtest/gtest.h>

#include "proxy/rollout/fake_proxy_test.h"

namespace scrimp::proxy::rollout_world {
namespace {

TEST(RolloutWatch, loads_again_what_somebody_removed_and_the_proxy_lost) {
    Stage stage;
    stage.settle_on(table(1, {"a"}));
    stage.world.files.erase(std::string(target));
    ASSERT_TRUE(stage.world(RunCommand{{"reload"}, seconds{1}}));  // The operator's.
    ASSERT_EQ(stage.world.loaded, "");
    stage.run_for(seconds{40});
    EXPECT_EQ(stage.world.loaded, text_of({"a"}));
    EXPECT_EQ(stage.target_text(), text_of({"a"}));
    EXPECT_EQ(stage.verdicts(), Verdicts{Verdict::Activated});
}

TEST(RolloutWatch, loads_again_what_the_proxy_gave_up_for_an_older_text) {
    Stage stage;
    stage.settle_on(table(1, {"a"}));
    stage.world.loaded = text_of({"older"});
    stage.run_for(seconds{40});
    EXPECT_EQ(stage.world.loaded, text_of({"a"}));
    ASSERT_EQ(stage.notices.size(), 1u);
    EXPECT_EQ(stage.notices[0],
              "the proxy still serves 'of older,', an earlier or foreign configuration: writing "
              "and loading the latest one again");
}

TEST(RolloutWatch, reloads_nothing_while_the_proxy_is_stopped) {
    Stage stage;
    stage.settle_on(table(1, {"a"}));
    const auto reloads = stage.rollout().reloads();
    stage.world.running = false;
    stage.run_for(seconds{300});
    EXPECT_LT(stage.world.steps.size(), 50u);
    stage.world.running = true;
    stage.run_for(seconds{40});
    EXPECT_EQ(stage.rollout().reloads(), reloads);
    EXPECT_TRUE(stage.ended.empty());
}

TEST(RolloutWatch, fights_ever_more_rarely_with_somebody_else_who_writes_there) {
    Stage stage;
    stage.settle_on(table(1, {"a"}));
    const auto reloads = stage.rollout().reloads();
    for (int i = 0; i < 3600 / 20; ++i) {
        stage.run_for(seconds{20});
        stage.world.loaded = text_of({"theirs"});
    }
    EXPECT_GT(stage.rollout().reloads(), reloads + 3);
    EXPECT_LT(stage.rollout().reloads(), reloads + 10);
}

TEST(RolloutWatch, reloads_no_text_twice_for_a_proxy_that_nobody_can_ask) {
    Stage stage;
    stage.world.is_out_of_reach = true;
    stage.give(table(1, {"a"}));
    stage.run_for(seconds{600});
    EXPECT_EQ(stage.rollout().reloads(), 1u);
    stage.world.is_out_of_reach = false;
    stage.run_for(seconds{100});
    EXPECT_EQ(stage.rollout().reloads(), 1u);
    EXPECT_EQ(stage.ended.back().verdict, Verdict::Unchanged);
}

TEST(RolloutWatch, repeats_a_reload_that_was_lost_and_blames_nobody) {
    Generator forgetful = asked;
    forgetful.loses_reloads = true;
    Stage stage(config(), forgetful);
    stage.settle_on(table(1, {"a"}));
    stage.world.reloads_lost = 1;
    stage.give(table(2, {"a", "b"}));
    stage.run_for(seconds{3});
    EXPECT_EQ(stage.world.loaded, text_of({"a", "b"}));
    EXPECT_EQ(stage.verdicts(), Verdicts{Verdict::Activated});
    EXPECT_TRUE(stage.rollout().view().left_out.empty());
}

}  // namespace
}  // namespace scrimp::proxy::rollout_world

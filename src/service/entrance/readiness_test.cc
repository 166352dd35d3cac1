#include "service/entrance/readiness.h"

#include <gtest/gtest.h>

namespace scrimp::service {
namespace {

TEST(Readiness, needs_the_cluster_the_sites_and_their_certificates) {
    const auto lack = [](const Readiness::Own& own) { return Readiness().update({}, own).lack; };
    EXPECT_EQ(lack({}), "it has not joined the cluster yet");
    EXPECT_EQ(lack({true}), "its proxy has not loaded the sites yet");
    EXPECT_EQ(lack({true, true, "a.example"}), "it has no certificate for a.example yet");
    EXPECT_EQ(lack({true, true}), "");
}

TEST(Readiness, a_balancer_without_backends_is_cut_off_unless_the_others_have_none_either) {
    Readiness readiness;
    const Readiness::Own own{.lacks_backends = true, .living = {"b1"}};
    const Instant later = Instant{} + cut_off_after;
    readiness.handle_answer("b1", {.reaches_backends = true});
    EXPECT_FALSE(readiness.update({}, own).is_cut_off);
    EXPECT_TRUE(readiness.update(later, own).is_cut_off);
    readiness.handle_answer("b1", {});
    EXPECT_FALSE(readiness.update(later, own).is_cut_off);
    EXPECT_TRUE(readiness.update(later, {.lacks_backends = true}).is_cut_off);
    EXPECT_FALSE(readiness.update(later, {}).is_cut_off);
}

TEST(Readiness, a_balancer_that_returns_no_longer_counts_as_leaving) {
    Readiness readiness;
    readiness.handle_answer("b1", {.is_leaving = true});
    EXPECT_EQ(readiness.update({}, {.living = {"b1"}}).leaving.size(), 1U);
    (void)readiness.update({}, {});
    EXPECT_TRUE(readiness.update({}, {.living = {"b1"}}).leaving.empty());
}

}  // namespace
}  // namespace scrimp::service

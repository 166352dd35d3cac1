#include "service/queries/missed_purges.h"

#include <gtest/gtest.h>

#include "service/queries/list_fixture_test.h"

namespace scrimp::service {
namespace {

class MissedPurgesTest : public testing::Test {
  protected:
    void SetUp() override {
        std::vector<Application> all = make_applications("blog", 3);
        all[0].options = all[1].options = SharedOptions(Options{.cache = true});
        cached = all[0].name.text();
        warnings = missed.add("lb2", all, {cached, all[2].name.text()});
    }

    MissedPurges missed;
    std::string cached;
    std::vector<std::string> warnings;
};

TEST_F(MissedPurgesTest, concern_only_the_deployed_applications_with_a_cache) {
    ASSERT_EQ(warnings.size(), 1U);
    EXPECT_NE(warnings[0].find("`scrimplb purge " + cached + "`"), std::string::npos);
    EXPECT_TRUE(missed.begin_calls("lb1").empty());
    EXPECT_EQ(missed.begin_calls("lb2"), (std::vector<MissedPurges::Purge>{{"lb2", cached}}));
    EXPECT_TRUE(missed.begin_calls("lb2").empty()) << "the call is open";
    EXPECT_FALSE(missed.handle_response({"lb2", cached}, PurgeResponse{.caches = 1}));
    EXPECT_TRUE(missed.begin_calls("lb2").empty());
}

TEST_F(MissedPurgesTest, are_repeated_a_limited_number_of_times) {
    for (int i = 0; i < missed_purge_tries; ++i) {
        ASSERT_EQ(missed.begin_calls("lb2").size(), 1U);
        const auto response = i % 2 == 0 ? std::nullopt : std::optional(PurgeResponse());
        EXPECT_EQ(missed.handle_response({"lb2", cached}, response).has_value(),
                  i + 1 == missed_purge_tries);
    }
    EXPECT_TRUE(missed.begin_calls("lb2").empty());
}

}  // namespace
}  // namespace scrimp::service

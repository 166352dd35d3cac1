#include "admin/history/site_news.h"

#include <gtest/gtest.h>

namespace scrimp::admin {
namespace {

class SiteNewsTest : public testing::Test {
  protected:
    using Lines = std::vector<std::string>;

    static Site site(const std::string& name, SiteState state = SiteState::Up) {
        return {.name = name, .place = name + ":443", .state = state};
    }
    Lines after(int seconds, const std::vector<Site>& sites) {
        now_ += std::chrono::seconds{seconds};
        return news_.sample(now_, sites);
    }

    Instant now_{std::chrono::hours{1}};
    SiteNews news_;
};

TEST_F(SiteNewsTest, names_new_sites_at_once_and_in_order_but_not_those_of_the_first_sample) {
    EXPECT_EQ(after(0, {site("a.example")}), Lines{});
    EXPECT_EQ(
        after(1, {site("c.example"), site("a.example"), site("b.example"), site("c.example")}),
        Lines{"b.example, c.example are now served."});
}

TEST_F(SiteNewsTest, remembers_the_name_of_a_site_that_has_disappeared) {
    const Site other = site("other.example");
    EXPECT_EQ(after(0, {site("a-long-name-on-the-heap.example")}), Lines{});
    EXPECT_EQ(after(1, {other}), Lines{"other.example is now served."});
    EXPECT_TRUE(news_.has_pending());
    EXPECT_EQ(after(3, {other}), Lines{"a-long-name-on-the-heap.example is no longer served."});
    EXPECT_FALSE(news_.has_pending());
    EXPECT_EQ(after(3, {other}), Lines{});
}

TEST_F(SiteNewsTest, reports_only_a_degradation_that_lasts_and_gives_its_reason) {
    Site degraded = site("a.example", SiteState::Degraded);
    degraded.context = "One backend is away.";
    EXPECT_EQ(after(0, {site("a.example")}), Lines{});
    EXPECT_EQ(after(1, {degraded}), Lines{});
    EXPECT_EQ(after(1, {site("a.example")}), Lines{});
    EXPECT_EQ(after(5, {degraded}), Lines{});
    EXPECT_EQ(after(3, {degraded}), Lines{"a.example is degraded. One backend is away."});
}

}  // namespace
}  // namespace scrimp::admin

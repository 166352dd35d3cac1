#include "app/commands/commands.h"

#include <gtest/gtest.h>

#include "base/scratch_directory_test.h"

namespace scrimp::app {
namespace {

class StoredSeeds : public testing::Test {
  protected:
    StoredSeeds() {
        config_.path = "scrimp.json";
        config_.providers = {
            {.name = "file", .config = {{"path", scratch_.path().string() + "/seeds"}}}};
    }
    [[nodiscard]] std::string complaint() const {
        const auto published = publish_seed(config_, seed_);
        return published ? "" : published.error().message;
    }

    ScratchDirectory scratch_;
    Config config_;
    Endpoint seed_ = *parse_endpoint("10.0.0.5:9999");
};

TEST_F(StoredSeeds, are_listed_with_their_ages_once_published) {
    EXPECT_TRUE(list_seeds(config_).seeds.empty());
    EXPECT_EQ(*publish_seed(config_, seed_), "10.0.0.5:9999 is published with file");
    const admin::SeedsView view = list_seeds(config_);
    ASSERT_EQ(view.seeds.size(), 1U);
    EXPECT_EQ(view.seeds[0].address, "10.0.0.5:9999");
    EXPECT_TRUE(view.seeds[0].age);
    EXPECT_FALSE(view.seeds[0].expired);
}

TEST_F(StoredSeeds, are_listed_of_each_provider_though_another_fails) {
    config_.providers.push_back({.name = "manual", .config = {{"ip", "10.0.0.6"}}});
    config_.providers[0].config["path"] = scratch_.path().string() + "/none/seeds";
    const admin::SeedsView view = list_seeds(config_);
    ASSERT_EQ(view.seeds.size(), 1U);
    EXPECT_EQ(view.seeds[0].provider, "manual");
    ASSERT_EQ(view.faults.size(), 1U);
    EXPECT_EQ(view.faults[0].provider, "file");
}

TEST_F(StoredSeeds, are_published_with_those_that_can_and_the_others_say_why_not) {
    config_.providers.push_back({.name = "manual", .config = {{"ip", "10.0.0.6"}}});
    EXPECT_EQ(complaint(), "") << "one of them can";
    config_.providers.erase(config_.providers.begin());
    EXPECT_EQ(
        complaint(),
        "manual cannot publish: its only seed is set by 'ip' and 'port' in the configuration");
    config_.providers = {{.name = "http", .config = {{"url", "http://127.0.0.1/"}}},
                         {.name = "exec", .config = {{"command", {"true"}}, {"publish", false}}},
                         {.name = "dns", .config = {{"name", "x.test"}}},
                         {.name = "dummy"}};
    const std::string said = complaint();
    for (const char* name : {"http", "exec", "dns", "dummy"}) {
        EXPECT_NE(said.find(std::string(name) + " cannot publish: "), std::string::npos) << said;
    }
    config_.providers.clear();
    EXPECT_EQ(complaint(), "scrimp.json: names no provider, so there are no seeds; set 'provider'");
}

}  // namespace
}  // namespace scrimp::app

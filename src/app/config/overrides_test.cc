#include "app/config/sections.h"

#include <gtest/gtest.h>

#include "app/config/application_files.h"
#include "app/config/config.h"

namespace scrimp::app {
namespace {

Result<Config> overriding(const std::string& members) {
    return parse_config(
        R"({"lb":true,"provider":"dummy","resolver":"dummy","load-balancer-config":{)" + members +
            "}}",
        "scrimp.json", {.host_name = "lb1", .state_directory = "", .read_directory = {}});
}

TEST(ConfigApplications, reads_options_by_name) {
    const auto config = overriding(
        R"("applications":{"Shop":{"body-limit":"2m","hsts":true,"allow":null},"api":{}})");
    ASSERT_TRUE(config) << config.error().message;
    const auto& overrides = config->load_balancer_config.policy.overrides;
    ASSERT_EQ(overrides.size(), 2u);
    EXPECT_EQ(overrides.at("shop").said.body_limit_bytes, 2u << 20);
    EXPECT_EQ(overrides.at("shop").said.hsts, true);
    EXPECT_EQ(overrides.at("shop").unsaid, std::vector<std::string_view>{"allow"});
    EXPECT_EQ(overrides.at("api"), service::OptionsOverride{});
    EXPECT_TRUE(config->fixed["load-balancer-config"].empty()) << "followed without a restart";
}

TEST(ConfigApplications, guards_a_plain_twin_whose_name_was_shortened) {
    for (const std::size_t length : {60U, 61U, 63U}) {
        const std::string name(length, 'a');
        const auto config = overriding(R"("applications":{")" + name + R"(":{"deny":"::/0"}})");
        EXPECT_TRUE(
            sets_guard(config.value().load_balancer_config.policy, name_for_domain(name + "-80")))
            << length;
    }
}

TEST(ConfigApplications, reads_weights_of_nodes_whole_names_first) {
    const auto config =
        overriding(R"("applications":{"Shop":{"weight":{"*":50,"old-*":5,"old-1":20}}})");
    ASSERT_TRUE(config) << config.error().message;
    const std::vector<service::NodeWeight> expected{{"old-1", 20}, {"old-*", 5}, {"*", 50}};
    EXPECT_EQ(config->load_balancer_config.policy.weights.at("shop"), expected);
}

TEST(ConfigApplications, reads_how_backends_are_spoken_to) {
    const auto config = overriding(R"("applications":{"Shop":{"protocol":"HTTPS","hsts":true}})");
    ASSERT_TRUE(config) << config.error().message;
    EXPECT_EQ(config->load_balancer_config.policy.spoken.at("shop"), service::Protocol::Https);
}

TEST(ConfigApplications, names_what_is_wrong_with_an_option) {
    const auto refusal = [](const std::string& options, const std::string& more = "") {
        const auto config = overriding(more + R"("applications":{"shop":)" + options + "}");
        return config ? std::string() : config.error().message;
    };
    const std::string place = "scrimp.json: load-balancer-config.applications.shop";
    EXPECT_EQ(refusal(R"({"body-limt":"1m"})"),
              place + ".body-limt: unknown key; did you mean 'body-limit'?");
    EXPECT_EQ(refusal(R"({"label":"new"})"),
              place + ".label: belongs to each backend; set it in the backend's configuration");
    EXPECT_EQ(refusal(R"({"weight":5})"),
              place + R"(.weight: must name up to 1000 nodes with their weights, as {"b1": 20, )" +
                  R"("old-*": 5})");
    EXPECT_EQ(refusal(R"({"weight":{"b1":101}})"),
              place + ".weight.b1: must be a number from 1 to 100");
    EXPECT_TRUE(refusal(R"({"protocol":null})").starts_with(place + ".protocol: must be"));
    EXPECT_TRUE(refusal(R"({"protocol":"ftp"})").starts_with(place + ".protocol: 'ftp' is not"));
    EXPECT_TRUE(refusal(R"({"protocol":"tcp"})", R"("generator":"nginx",)")
                    .starts_with(place + ".protocol: nginx passes tcp on in a stream block only"));
    EXPECT_TRUE(refusal(R"({"canary":5})").starts_with(place + ".canary: must be"));
    EXPECT_EQ(refusal("5"), place + ": must be an object of options, not a number");
    EXPECT_TRUE(refusal(R"({"proxy-protocol":true})", R"("generator":"nginx",)")
                    .starts_with(place + ".proxy-protocol: nginx"));
    EXPECT_EQ(refusal(R"({"proxy-protocol":true})", R"("generator":"haproxy",)"), "");
}

}  // namespace
}  // namespace scrimp::app

#include <gtest/gtest.h>

#include "app/config/config.h"

namespace scrimp::app {
namespace {

Result<Config> config_with_notify(const std::string& keys) {
    return parse_config(R"({"node-name": "a", "bind-address": "10.0.0.5", )" + keys + "}",
                        "scrimp.json", environment_of_this_host());
}

TEST(NotifyKeys, are_read_at_the_top_level_of_both_roles) {
    for (const std::string role : {"true", "false"}) {
        const auto config = config_with_notify(
            R"("notify": "HTTPS://ntfy.sh/topic", "notify-delay": "90s", "lb": )" + role);
        ASSERT_TRUE(config) << config.error().message;
        EXPECT_EQ(config->notify_target().url, "https://ntfy.sh/topic");
        EXPECT_EQ(config->notify_delay, std::chrono::seconds{90});
    }
    EXPECT_FALSE(config_with_notify(R"("notify": "ntfy.sh/topic")"));
}

TEST(NotifyKeys, a_balancer_has_one_target) {
    const std::string section = R"("lb": true, "load-balancer-config": {"notify": ["page"]})";
    EXPECT_EQ(config_with_notify(section)->notify_target().command.at(0), "page");
    EXPECT_FALSE(config_with_notify(section + R"(, "notify": ["mail"])"));
}

}  // namespace
}  // namespace scrimp::app

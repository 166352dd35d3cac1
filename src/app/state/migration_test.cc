#include "app/state/migration.h"

#include <gtest/gtest.h>

#include "service/sites/snapshot.h"

namespace scrimp::app {
namespace {

TEST(Migration, turns_the_reservations_of_the_first_version_into_records) {
    const auto text = migrated_snapshot(
        R"({"version":1,"members":[],"closed":[{"name":"admin","listen-port":"443",)"
        R"("application-port":"80","protocol":"http","domains":["a.example","b.example"],)"
        R"("allow":["10.0.0.0/8"],"member":"b1","others":["b2"],"since":1790000000,)"
        R"("guarded":true,"left":true}]})");
    ASSERT_TRUE(text);
    EXPECT_FALSE(migrated_snapshot(*text));
    service::RoutingMemory routing;
    ASSERT_TRUE(service::parse_snapshot(*text, &routing)) << *text;
    EXPECT_EQ(routing.closed.size(), 1U);
    ASSERT_EQ(routing.records.sites.size(), 2U);
    EXPECT_EQ(routing.records.sites[1].since, 1'790'000'000);
    EXPECT_EQ(routing.records.sites[1].members, (std::vector<std::string>{"b2", "b1"}));
    ASSERT_EQ(routing.records.rules.size(), 2U);
    EXPECT_EQ(routing.records.rules[1].key, "allow");
    EXPECT_EQ(routing.records.rules[1].version, 0);
    EXPECT_EQ(routing.records.rules[1].holders.size(), 2U);
    EXPECT_EQ(routing.records.rules[1].application.options->allow.at(0).text(), "10.0.0.0/8");
}

TEST(Migration, leaves_damaged_and_newer_files_alone) {
    for (const char* text : {"", R"({"member")", R"(["member"])", R"({"version":2,"member":1})",
                             R"({"version":1,"closed":["member"]})"})
        EXPECT_FALSE(migrated_snapshot(text)) << text;
}

}  // namespace
}  // namespace scrimp::app

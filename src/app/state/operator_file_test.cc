#include "app/state/state_files.h"

#include <fstream>

#include <gtest/gtest.h>

#include "app/state/state_directory.h"
#include "base/scratch_directory_test.h"
#include "service/application/conditions.h"

namespace scrimp::app {
namespace {

TEST(OperatorFile, keeps_what_was_said_across_restarts) {
    const ScratchDirectory scratch;
    const OperatorFile file(scratch.path(), "web 1");
    EXPECT_EQ(file.load(), OperatorSettings{});
    OperatorSettings said{.maintenance = {{"shop", R"(a "new" disk)"}, {"", ""}},
                          .weights = {{"blog", 1}, {"shop", 100}}};
    said.upstream_maintenance.add({R"(b\xc3)", "shop"}, "slow: its disk");
    said.upstream_maintenance.add({"b2"}, "");
    ASSERT_TRUE(file.save(said));
    EXPECT_EQ(OperatorFile(scratch.path(), "web 1").load(), said);
    EXPECT_EQ(OperatorFile(scratch.path(), "web 2").load(), OperatorSettings{});
    ASSERT_TRUE(file.save({}));
    EXPECT_EQ(file.load(), OperatorSettings{});
}

TEST(OperatorFile, reads_all_that_it_may_be_given) {
    OperatorSettings all{.drains = {{"", "boot-1"}, {"shop:8080", "boot-2"}}};
    for (std::size_t i = 0; i < maintenance_max; ++i) {
        std::string name = "app-" + std::to_string(i);
        name.resize(63, 'x');  // The longest there is.
        if (i < weights_max) all.weights.emplace(name, 30);
        all.maintenance.emplace(std::move(name), std::string(service::reason_bytes_max, '"'));
    }
    const ScratchDirectory scratch;
    const OperatorFile file(scratch.path(), "web1");
    ASSERT_TRUE(file.save(all));
    EXPECT_EQ(file.load(), all);
    OperatorSettings excluded;
    for (std::size_t i = 0; i < maintenance_max; ++i) {
        std::string name = std::to_string(i);
        while (name.size() < std::size_t{4} * 255) name += R"(\xff)";
        name.resize(std::size_t{4} * 255);
        excluded.upstream_maintenance.add({name, std::string(63, 'x')},
                                          std::string(service::reason_bytes_max, '"'));
    }
    ASSERT_TRUE(file.save(excluded));
    EXPECT_EQ(file.load(), excluded);
}

TEST(OperatorFile, is_none_without_a_directory) {
    const OperatorFile file("", "web1");
    EXPECT_FALSE(file.is_kept());
    EXPECT_TRUE(file.save({.maintenance = {{"shop", ""}}}));
    EXPECT_EQ(file.load(), OperatorSettings{});
}

TEST(OperatorFile, loses_only_a_damaged_entry_and_keeps_each_damaged_file) {
    const ScratchDirectory scratch;
    const OperatorFile file(scratch.path(), "web1");
    for (const std::size_t kept : {1U, 2U}) {
        std::ofstream(scratch.path() / "web1.maintenance.json")
            << R"({"version":1,"maintenance":[7,{"application":"shop"}]})";
        for (int start = 0; start < 2; ++start) {
            EXPECT_EQ(file.load(), (OperatorSettings{.maintenance = {{"shop", ""}}}));
            EXPECT_EQ(damaged_file_problems(find_damaged_files(scratch.path())).size(), kept);
        }
    }
}

TEST(OperatorFile, is_refused_whole_if_something_in_it_is_not_in_order) {
    for (const char* text :
         {"", "[]", "{}", R"({"version":2,"maintenance":[]})", R"({"version":1,"maintenance":{}})",
          R"({"version":1,"maintenance":[7]})",
          R"({"version":1,"maintenance":[{"application":"../x"}]})",
          R"({"version":1,"maintenance":[{"reason":"a\nb"}]})",
          R"({"version":1,"maintenance":[{"node":"b\u00e4"}]})",
          R"({"version":1,"weights":[{"weight":7}]})",
          R"({"version":1,"weights":[{"application":"shop"}]})",
          R"({"version":1,"weights":[{"application":"shop","weight":0}]})",
          R"({"version":1,"weights":[{"application":"shop","weight":101}]})"}) {
        EXPECT_FALSE(parse_words(text)) << text;
    }
    EXPECT_EQ(parse_words(R"({"version":1,"maintenance":[{}]})"),
              (OperatorSettings{.maintenance = {{"", ""}}}));
}

}  // namespace
}  // namespace scrimp::app

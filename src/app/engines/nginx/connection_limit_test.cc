#include "app/engines/nginx/connection_limit.h"

#include <gtest/gtest.h>

namespace scrimp::app {
namespace {

TEST(NginxReachedLimit, names_the_limit_and_recommends_higher_values) {
    struct Case {
        std::optional<std::size_t> connections;
        std::optional<std::size_t> open_files;
        NginxShortage shortage;
        std::string limit;
        std::string values;
    };
    using enum NginxShortage;
    const std::string middle = ";` in a.conf and `worker_rlimit_nofile ";
    for (const Case& each : {
             Case{{}, {}, Connections, "of 512 connections", "4096" + middle + "8192;"},
             Case{4096, 8192, Connections, "of 4096 connections", "8192" + middle + "16384;"},
             Case{4096, 90000, Connections, "of 4096 connections", "8192" + middle + "90000;"},
             Case{768, {}, Files, "of open files", "4096" + middle + "8192;"},
             Case{20000, 1024, Files, "of open files", "20000" + middle + "40000;"},
         }) {
        const NginxLimits limits{each.connections, "a.conf", each.open_files, "b.conf"};
        EXPECT_FALSE(reached_limit_error(limits, None));
        const auto error = reached_limit_error(limits, each.shortage);
        ASSERT_TRUE(error);
        EXPECT_EQ(error->code(), "connection-limit-reached");
        const std::string text = error->text();
        EXPECT_NE(text.find(each.limit), std::string::npos) << text;
        EXPECT_NE(text.find("`worker_connections " + each.values), std::string::npos) << text;
    }
}

TEST(NginxCapacity, follows_the_memory_as_well_as_the_connections) {
    const auto capacity = [](std::size_t workers, std::uint64_t megabytes) {
        return NginxLimits{.connections = 4096, .workers = workers, .memory_bytes = megabytes << 20}
            .request_capacity();
    };
    EXPECT_EQ(capacity(1, 459), 2048U);  // Linux reports this much of 512 MB.
    EXPECT_EQ(capacity(2, 459), 1024U);
    EXPECT_EQ(capacity(2, 460), 1024U);
    EXPECT_EQ(capacity(1, 256), 1152U);
    EXPECT_EQ(capacity(4, 16384), 2048U);
    EXPECT_EQ(capacity(64, 512), 576U);
    EXPECT_EQ(NginxLimits{.connections = 4096}.request_capacity(), 2048U);
}

TEST(NginxCapacity, recommends_more_of_the_resource_that_limits_a_site) {
    NginxLimits limits{.connections = 4096, .memory_bytes = 256 << 20};
    EXPECT_NE(overloaded_site_problem(limits, "a").fix.find("more than 256 MB"), std::string::npos);
    limits.memory_bytes = 1024 << 20;
    EXPECT_NE(overloaded_site_problem(limits, "a").fix.find("worker_connections 8192;"),
              std::string::npos);
}

}  // namespace
}  // namespace scrimp::app

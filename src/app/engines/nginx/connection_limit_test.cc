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

}  // namespace
}  // namespace scrimp::app

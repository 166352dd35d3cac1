#include "app/engines/nginx/setup.h"

#include <fstream>

#include <gtest/gtest.h>

#include "app/engines/nginx/config.h"
#include "app/engines/nginx/connection_limit.h"
#include "app/engines/nginx/error_log.h"
#include "base/scratch_directory_test.h"

namespace scrimp::app {
namespace {

struct NginxSetup : testing::Test {
    /// The main file after `setup`, which must find nothing to change in a second run.
    std::string after_setup(const std::string& main_block) {
        std::ofstream(main) << main_block << "\nhttp { include lb.conf; }\n";
        given.generator_target = folder.path() / "lb.conf";
        const auto changes = plan_nginx_setup(given, main).value();
        for (const ProxyChange& change : changes) std::ofstream(change.path) << change.text;
        EXPECT_TRUE(plan_nginx_setup(given, main).value().empty());
        return read_nginx_file(main).value();
    }
    [[nodiscard]] NginxLimits limits() const {
        return read_nginx_limits(main, given.generator_target);
    }

    ScratchDirectory folder;
    std::string main = folder.path() / "nginx.conf";
    LoadBalancerConfig given;
};

TEST_F(NginxSetup, raises_a_default_connection_limit_however_it_is_written) {
    for (const char* const events :
         {"events {\n\tworker_connections 768;\n}", "events { worker_connections  1024; }",
          "events {\r\n worker_connections 768;\r\n}", "events {}",
          "events { # worker_connections 20;\n worker_connections\n768; # mine\n}"}) {
        const std::string text = after_setup(events);
        EXPECT_EQ(limits().connections, 4096U) << text;
        EXPECT_EQ(limits().open_files, 8192U) << text;
        EXPECT_EQ(find_nginx_directives(text, "include").at(0).blocks,
                  std::vector<std::string>{"http"})
            << text;
        EXPECT_FALSE(low_limit_warning(limits()));
    }
}

TEST_F(NginxSetup, keeps_the_limits_that_the_operator_has_chosen) {
    after_setup("events { worker_connections 20000; }");
    EXPECT_EQ(limits().connections, 20'000U);
    EXPECT_EQ(limits().open_files, 40'000U);
    after_setup("events { worker_connections 300; }");
    EXPECT_TRUE(
        low_limit_warning(limits())->cause.starts_with("nginx's worker_connections is 300"));
    after_setup("worker_rlimit_nofile 900; events { worker_connections 768; }");
    EXPECT_TRUE(
        low_limit_warning(limits())->cause.starts_with("nginx's worker_rlimit_nofile is 900"));
}

TEST_F(NginxSetup, includes_the_stream_servers_in_the_main_block_or_the_operators_stream_block) {
    given.stream_target = folder.path() / "lb.stream";
    for (const bool has_block : {false, true}) {
        after_setup(has_block ? "events {} stream { server { listen 53 udp; } }" : "events {}");
        const auto survey = survey_nginx(main, given.generator_target, given.stream_target, {});
        EXPECT_TRUE(survey->reads_streams());
        EXPECT_EQ(survey->reads_stream_target, has_block);
    }
}

TEST(NginxErrorLog, tells_which_limit_was_reached) {
    const auto shortage = [](const std::string& message) {
        return read_nginx_shortage("2026/01/02 03:04:05 " + message);
    };
    EXPECT_EQ(shortage("[alert] 7#7: 768 worker_connections are not enough"),
              NginxShortage::Connections);
    EXPECT_EQ(shortage("[alert] 7#7: *5 768 worker_connections are not enough while connecting"),
              NginxShortage::Connections);
    EXPECT_EQ(shortage("[crit] 7#7: accept4() failed (24: Too many open files)"),
              NginxShortage::Files);
    EXPECT_EQ(shortage("[alert] 7#7: *5 socket() failed (24: Too many open files) while"),
              NginxShortage::Files);
    EXPECT_EQ(shortage("[warn] 7#7: 768 worker_connections are not enough, reusing connections"),
              NginxShortage::None);
    EXPECT_EQ(shortage(R"([crit] 7#7: *5 open() "/a worker_connections are not enough" failed)"),
              NginxShortage::None);
}

}  // namespace
}  // namespace scrimp::app

#include "app/engines/nginx/doctor.h"

#include <fstream>

#include <gtest/gtest.h>

#include "base/scratch_directory_test.h"

namespace scrimp::app {

TEST(NginxDoctor, names_missing_modules_an_unread_stream_file_and_another_default_server) {
    const ScratchDirectory scratch;
    const std::string main = scratch.path() / "nginx.conf";
    std::ofstream(main) << "http { include lb.conf; server { listen 80 default_server; } }\n";
    LoadBalancerConfig given;
    given.stream_target = scratch.path() / "stream.conf";
    admin::ProxyFacts facts{.target = scratch.path() / "lb.conf"};
    examine_nginx(given, main, "--with-http_ssl_module --with-stream=dynamic\n", facts);
    EXPECT_EQ(facts.reads_target, true);
    EXPECT_EQ(facts.missing_modules, (std::vector<std::string>{"http_v2_module", "stream"}));
    ASSERT_EQ(facts.conflicts.size(), 2U);
    EXPECT_TRUE(facts.conflicts[0].remedy.ends_with(
        "libnginx-mod-stream), then add 'stream { include " + given.stream_target + "*; }' to " +
        main + ", outside of http"));
    EXPECT_NE(facts.conflicts[1].remedy.find("rm /etc/nginx/sites-enabled/default"),
              std::string::npos);
}

}  // namespace scrimp::app

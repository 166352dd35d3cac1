#include "app/engines/engines.h"

#include <cstdlib>
#include <filesystem>
#include <fstream>

#include <gtest/gtest.h>

#include "app/engines/caddy/caddy.h"
#include "app/engines/haproxy/haproxy.h"
#include "app/engines/nginx/nginx.h"
#include "base/scratch_directory_test.h"
#include "proxy/nginx/tls.h"

namespace scrimp::app {
namespace {

TEST(ProxyBuild, is_read_from_what_nginx_says_of_itself) {
    const auto nginx = [](std::string_view text) { return nginx_engine().parse_build(text); };
    EXPECT_EQ(nginx("nginx version: nginx/1.22.1\nbuilt with OpenSSL 3.0.8 7 Feb 2023\n"
                    "configure arguments: --modules-path=/usr/lib/nginx/9.9.9\n"),
              (ProxyBuild{.version = 1'022'001}));
    EXPECT_EQ(nginx("nginx version: nginx/1.26.3 (Ubuntu)\nbuilt with OpenSSL 3.5.1 1 Jul 2025\n"),
              (ProxyBuild{.version = 1'026'003, .knows_hybrid_keys = true}));
    EXPECT_EQ(nginx("Angie version: Angie/1.10.0\nnginx version: nginx/1.27.5\n"),
              (ProxyBuild{.version = 1'027'005}));
    EXPECT_EQ(nginx("nginx version: nginx/x\nbuilt with LibreSSL 4.0.0\n"), ProxyBuild{});
    EXPECT_EQ(nginx("not found"), ProxyBuild{});
}

TEST(ProxyBuild, counts_the_openssl_that_runs) {
    EXPECT_FALSE(nginx_engine()
                     .parse_build("nginx version: nginx/1.27.4\nbuilt with OpenSSL 3.5.1 "
                                  "(running with OpenSSL 3.0.19 27 Jan 2026)")
                     .knows_hybrid_keys);
    EXPECT_TRUE(haproxy_engine()
                    .parse_build("HAProxy version 3.0.11-1 2025/08/09\n"
                                 "Built with OpenSSL version : OpenSSL 3.4.1 11 Feb 2025\n"
                                 "Running on OpenSSL version : OpenSSL 3.5.1 1 Jul 2025\n"
                                 "OpenSSL library supports SNI : yes\n")
                    .knows_hybrid_keys);
}

TEST(ProxyBuild, is_caddys_version) {
    EXPECT_EQ(caddy_engine().parse_build("2.6.2\n"),
              (ProxyBuild{.version = 2'006'002, .speaks_http3 = true}));
    EXPECT_TRUE(caddy_engine()
                    .parse_build("v2.10.0 h1:fonubSaQKF1YANl8TXqGcn4IbIRUDdfAkpcsfI/vX5U=")
                    .knows_hybrid_keys);
    EXPECT_FALSE(caddy_engine().parse_build("(devel)").knows_hybrid_keys);
}

TEST(ProxyBuild, knows_http3_by_what_was_built_in) {
    const auto nginx = [](std::string_view text) { return nginx_engine().parse_build(text); };
    EXPECT_FALSE(nginx("configure arguments: --with-http_v3_module").speaks_http3);
    const auto haproxy = [](std::string_view text) { return haproxy_engine().parse_build(text); };
    EXPECT_FALSE(haproxy("Feature list : +PROMEX -QUIC +RT").speaks_http3);
    const ProxyBuild limited = haproxy("Feature list : +LINUX_CAP +QUIC +QUIC_OPENSSL_COMPAT +RT");
    EXPECT_FALSE(haproxy("Feature list : -LINUX_CAP +QUIC +RT").speaks_http3);
    EXPECT_TRUE(limited.speaks_http3 && limited.has_limited_quic);
    EXPECT_FALSE(haproxy("Feature list : +PROMEX +QUIC -QUIC_OPENSSL_COMPAT +RT").has_limited_quic);
}

/// A program that says that it is this nginx.
std::string write_nginx(const std::filesystem::path& folder, const std::string& version) {
    std::filesystem::create_directories(folder);
    const std::string path = folder / "nginx";
    std::ofstream(path) << "#!/bin/sh\necho nginx version: nginx/" << version << '\n';
    std::filesystem::permissions(path, std::filesystem::perms::owner_all);
    return path;
}

TEST(ProxyBuild, is_of_the_program_that_checks) {
    const ScratchDirectory scratch;
    const std::string named = write_nginx(scratch.path() / "named", "1.27.4");
    write_nginx(scratch.path() / "first", "1.25.1");
    const auto version_with = [](std::vector<std::string> check_command) {
        Config config;
        config.load_balancer_config.generator = "nginx";
        config.load_balancer_config.check_command = std::move(check_command);
        proxy::RenderOptions options;
        ask_proxy_build(config, options);
        return options.proxy_version;
    };
    EXPECT_EQ(version_with({"/usr/bin/scrimplb", "check-nginx", "--nginx", named}), 1'027'004u);
    EXPECT_EQ(version_with({"scrimplb", "check-nginx", "--nginx=" + named}), 1'027'004u);
    const std::string before = std::getenv("PATH");
    setenv("PATH", ((scratch.path() / "first").string() + ":" + before).c_str(), 1);
    EXPECT_EQ(version_with({"scrimplb", "check-nginx"}), 1'025'001u);
    setenv("PATH", before.c_str(), 1);
}

TEST(ProxyBuild, is_that_of_debian_12_where_nobody_answers) {
    Config config;
    config.load_balancer_config.generator = "nginx";
    config.load_balancer_config.check_command = {"scrimplb", "check-nginx", "--nginx",
                                                 "/nowhere/nginx"};
    proxy::RenderOptions options;
    ask_proxy_build(config, options);
    EXPECT_EQ(proxy::nginx_version(options), 1'022'001u);
}

}  // namespace
}  // namespace scrimp::app

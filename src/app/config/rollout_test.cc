#include "app/config/sections.h"

#include <gtest/gtest.h>

#include "app/config/config.h"

namespace scrimp::app {
namespace {

std::string socket_refusal(const std::string& generator, const std::string& socket) {
    const auto config = parse_config(
        R"({"lb":true,"provider":"dummy","resolver":"dummy","load-balancer-config":{"generator":")" +
            generator +
            R"(","generator-target":"/etc/proxy.conf","tls-key-location":"/etc/ssl/chain.pem",)" +
            R"("runtime-socket":")" + socket + "\"}}",
        "scrimp.json", {.host_name = "lb1", .state_directory = "", .read_directory = {}});
    return config ? "" : config.error().message;
}

TEST(ConfigRollout, has_a_runtime_socket_where_a_proxy_listens_on_one) {
    EXPECT_EQ(socket_refusal("haproxy", "/run/haproxy/admin.sock"), "");
    EXPECT_EQ(socket_refusal("haproxy", "off"), "");
    EXPECT_EQ(socket_refusal("caddy", "/run/caddy/admin.sock"), "");
    EXPECT_EQ(socket_refusal("caddy", "localhost:2020"), "");
    EXPECT_EQ(socket_refusal("nginx", ""), "");
}

TEST(ConfigRollout, says_what_is_wrong_with_a_runtime_socket) {
    const std::string place = "scrimp.json: load-balancer-config.runtime-socket: ";
    EXPECT_EQ(socket_refusal("nginx", "/run/nginx.sock"),
              place + "is for the generators haproxy and caddy only, but the generator is 'nginx'");
    EXPECT_EQ(socket_refusal("caddy", "off"),
              place + "caddy needs it for every change; name a path, or HOST:PORT");
    EXPECT_EQ(socket_refusal("haproxy", "localhost:9999"),
              place + "must be a path that begins with '/', or off");
    EXPECT_EQ(socket_refusal("caddy", "/" + std::string(107, 'a')),
              place + "is longer than the 107 bytes that a socket's path may have");
}

}  // namespace
}  // namespace scrimp::app

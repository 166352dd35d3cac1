#include "app/config/sections.h"

#include <gtest/gtest.h>

#include "app/config/config.h"

namespace scrimp::app {
namespace {

std::string tls_refusal(const std::string& members, const std::string& beside = "") {
    const auto config = parse_config(
        R"({"lb":true,"provider":"dummy","resolver":"dummy",)" + beside +
            R"("load-balancer-config":{)" + members + "}}",
        "scrimp.json", {.host_name = "lb1", .state_directory = "", .read_directory = {}});
    return config ? "" : config.error().message;
}

TEST(ConfigTls, refuses_what_does_not_go_with_a_directory_of_certificates) {
    const std::string directory = R"("certificate-directory":"/etc/letsencrypt")";
    EXPECT_EQ(tls_refusal(directory, R"("state-dir":"/var/lib/scrimplb",)"), "");
    EXPECT_EQ(tls_refusal(directory),
              "scrimp.json: load-balancer-config.certificate-directory: needs a state-dir, where "
              "the proxy finds a copy of each certificate with its key");
}

TEST(ConfigTls, says_what_automatic_https_needs) {
    const auto with = [](const std::string& generator, const std::string& members) {
        return parse_config(
            R"({"lb":true,"provider":"dummy","resolver":"dummy","load-balancer-config":{)"
            R"("tls-chain-location":"/c","tls-key-location":"/c","generator-target":"/t",)"
            R"("generator":")" +
                generator + R"(","automatic-https":)" + members + "}}",
            "scrimp.json", {.host_name = "lb1", .state_directory = "", .read_directory = {}});
    };
    const auto read = with("caddy", R"({"email":"me@a.test"})");
    ASSERT_TRUE(read) << read.error().message;
    EXPECT_EQ(
        read->load_balancer_config.render.automatic_https,
        (proxy::AutomaticHttps{"https://acme-v02.api.letsencrypt.org/directory", "me@a.test", ""}));
    for (const std::string other : {"nginx", "haproxy", "dummy"}) {
        const auto refused = with(other, "{}");
        ASSERT_FALSE(refused) << other;
        EXPECT_NE(refused.error().message.find(
                      other == "dummy" ? "automatic-https: does not work with the generator dummy"
                                       : "automatic-https: needs a state-dir"),
                  std::string::npos)
            << refused.error().message;
    }
    EXPECT_EQ(with("caddy", R"({"directory":"http://a.test"})").error().message,
              "scrimp.json: load-balancer-config.automatic-https.directory: must be a URL that "
              "begins with https://");
}

TEST(ConfigTls, knows_two_profiles) {
    EXPECT_EQ(tls_refusal(R"("tls-profile":"modern")"), "");
    EXPECT_EQ(tls_refusal(R"("tls-profile":"moderm")"),
              "scrimp.json: load-balancer-config.tls-profile: 'moderm' is not a profile; did you "
              "mean 'modern'? (known: intermediate modern)");
}

}  // namespace
}  // namespace scrimp::app

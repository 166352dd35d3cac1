#include "app/engines/caddy/check.h"

#include <string>

#include <gtest/gtest.h>

namespace scrimp::app {
namespace {

/// As the generator writes them, with `count` files.
std::string configuration(int count) {
    std::string files;
    for (int i = 0; i < count; ++i) {
        const std::string path = "/c/" + std::to_string(i) + ".pem";
        files += std::string(i == 0 ? "" : ", ") + R"({"certificate": ")" + path +
                 R"(", "key": ")" + path + R"(", "tags": ["scrimp-)" + std::to_string(i) + "\"]}";
    }
    return R"({"apps": {"tls": {"certificates": {"load_files": [)" + files + "]}}}}";
}

TEST(CaddyCertificates, are_searched_for_the_one_that_is_refused) {
    int asked = 0;
    const AskCaddy refuse_7 = [&](const std::string& text) -> Result<Judgement> {
        ++asked;
        if (text.find("/c/7.pem") == std::string::npos) return Judgement{.status = 0, .output = ""};
        return Judgement{.status = 1,
                         .output =
                             "Error: loading tls app module: provision tls: loading "
                             "certificates: x509: unsupported elliptic curve\n"};
    };
    EXPECT_EQ(refused_caddy_certificate(configuration(1000), refuse_7),
              "caddy refuses the certificate in /c/7.pem: x509: unsupported elliptic curve\n");
    EXPECT_LE(asked, 12);
    EXPECT_EQ(refused_caddy_certificate(configuration(7), refuse_7), "");
    EXPECT_EQ(refused_caddy_certificate("{}", refuse_7), "");
    EXPECT_EQ(refused_caddy_certificate("no JSON", refuse_7), "");
}

}  // namespace
}  // namespace scrimp::app

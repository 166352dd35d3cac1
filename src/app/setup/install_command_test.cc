#include "app/setup/install_command.h"

#include <gtest/gtest.h>

namespace scrimp::app {
namespace {

TEST(InstallCommand, downloads_the_script_from_the_release) {
    for (const char* const url :
         {"https://example.com/v0.3.0\n", "https://example.com/v0.3.0/\r\n"}) {
        EXPECT_EQ(install_command_for(url),
                  "curl -fsSL https://example.com/v0.3.0/install.sh | sh -s -- backend"
                  " --url https://example.com/v0.3.0");
    }
    EXPECT_EQ(install_command_for("http://10.0.0.1:8000"),
              "curl -fsSL http://10.0.0.1:8000/install.sh | sh -s -- backend"
              " --url http://10.0.0.1:8000");
}

TEST(InstallCommand, quotes_an_ipv6_address) {
    EXPECT_EQ(install_command_for("http://[fd00::1]:8000"),
              "curl -fsSL 'http://[fd00::1]:8000/install.sh' | sh -s -- backend"
              " --url 'http://[fd00::1]:8000'");
}

TEST(InstallCommand, rejects_other_schemes_and_credentials) {
    for (const char* const url : {"", "\n", "example.com", "-o/tmp/file", "file:///srv/release",
                                  "https://", "https:///path", "https://me:secret@example.com"}) {
        EXPECT_EQ(install_command_for(url), std::nullopt) << url;
    }
}

TEST(InstallCommand, rejects_characters_that_a_shell_or_terminal_interprets) {
    for (const char c : std::string(" \t\n\r\x1b\x7f\xc3;&|<>$`\\\"'(){}*?#!^") + '\0') {
        EXPECT_EQ(install_command_for(std::string("https://example.com/a") + c + "b"), std::nullopt)
            << static_cast<int>(c);
    }
}

}  // namespace
}  // namespace scrimp::app

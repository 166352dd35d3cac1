#include "app/api/router.h"

#include <sys/stat.h>

#include <fstream>

#include <gtest/gtest.h>

#include "app/config/config.h"
#include "base/scratch_directory_test.h"

namespace scrimp::app {
namespace {

struct AdminToken : testing::Test {
    void put(const std::string& text, mode_t mode) const {
        std::ofstream(path) << text;
        ASSERT_EQ(::chmod(path.c_str(), mode), 0);
    }
    [[nodiscard]] std::string refusal() const {
        const auto token = obtain_admin_token(path);
        return token ? "accepted" : token.error().message;
    }

    ScratchDirectory directory;
    std::string path = directory.path() / "admin-token";
};

/// A backend with these members at the top, on a host without a state directory.
Result<Config> backend_with(const std::string& members) {
    const Environment bare{.host_name = "host1", .state_directory = "", .read_directory = {}};
    return parse_config(R"({"backend-config":{"applications":[{"name":"shop","listen-port":443,
                            "application-port":8080,"protocol":"http","domains":["shop.example"]}]},
                            "provider":"dummy",)" +
                            members + "}",
                        "scrimp.json", bare);
}

TEST_F(AdminToken, is_made_where_there_is_none_and_stays) {
    const auto made = obtain_admin_token(path);
    ASSERT_TRUE(made) << made.error().message;
    EXPECT_EQ(made->secret.text().size(), 64U);
    EXPECT_EQ(obtain_admin_token(path)->secret.text(), made->secret.text());
    struct stat status{};
    ASSERT_EQ(::stat(path.c_str(), &status), 0);
    EXPECT_EQ(status.st_mode & 0777U, 0600U);
    ASSERT_EQ(::unlink(path.c_str()), 0);
    EXPECT_NE(obtain_admin_token(path)->secret.text(), made->secret.text());
}

TEST_F(AdminToken, may_be_a_persons_own_that_the_group_reads) {
    put("correct-horse-battery\n", 0640);
    EXPECT_EQ(obtain_admin_token(path)->secret.text(), "correct-horse-battery");
}

TEST_F(AdminToken, is_the_same_whatever_editor_saved_it) {
    for (const char* const text : {"correct-horse-battery\r\n",
                                   "\xef\xbb\xbf"
                                   "correct-horse-battery",
                                   "  correct-horse-battery\n\n"}) {
        put(text, 0600);
        const auto token = obtain_admin_token(path);
        ASSERT_TRUE(token) << token.error().message;
        EXPECT_EQ(token->secret.text(), "correct-horse-battery");
    }
}

TEST_F(AdminToken, may_be_hexadecimal_without_a_line_break) {
    put(std::string(32, 'a'), 0600);
    EXPECT_EQ(refusal(), "accepted");
}

TEST_F(AdminToken, is_refused_where_others_may_use_it) {
    for (const mode_t mode : {0644U, 0604U, 0660U, 0602U}) {
        put("correct-horse-battery\n", mode);
        EXPECT_NE(refusal().find("run: chmod 640 " + path), std::string::npos) << refusal();
    }
}

TEST_F(AdminToken, is_refused_if_it_is_none_and_not_repeated) {
    for (const char* text :
         {"", "hunter2", "hunter2 hunter2 hunter2", "hunter2-hunter2\nhunter2\n"}) {
        put(text, 0600);
        EXPECT_TRUE(refusal().starts_with(path + ": must hold a token of at least 16")) << text;
        EXPECT_EQ(refusal().find("hunter2"), std::string::npos) << refusal();
    }
}

TEST(AdminListen, is_an_address_with_a_port_and_has_a_token) {
    const auto given = backend_with(R"("state-dir":"/var/lib/lb","admin-listen":"[::1]:9990")");
    ASSERT_TRUE(given) << given.error().message;
    EXPECT_EQ(given->admin_listen->text(), "[::1]:9990");
    EXPECT_EQ(given->admin_token_file, "/var/lib/lb/admin-token");
    EXPECT_EQ(backend_with(R"("admin-listen":"127.0.0.1:1","admin-token-file":"/etc/token")")
                  ->admin_token_file,
              "/etc/token");
    EXPECT_EQ(backend_with(R"("admin-listen":"")")->admin_listen, std::nullopt);

    EXPECT_EQ(backend_with(R"("admin-listen":"localhost:9990")").error().message,
              "scrimp.json: admin-listen: 'localhost:9990' is not an IP address with a port, as in "
              "\"127.0.0.1:9990\" or \"[::1]:9990\"");
    EXPECT_TRUE(backend_with(R"("admin-listen":"127.0.0.1:9990")")
                    .error()
                    .message.starts_with("scrimp.json: admin-token-file: must name a file"));
}

}  // namespace
}  // namespace scrimp::app

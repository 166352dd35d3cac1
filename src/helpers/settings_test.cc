#include "helpers/settings.h"

#include <gtest/gtest.h>

#include <fstream>

#include "seed/setting_rows.h"

namespace scrimp::helpers {
namespace {

using namespace std::chrono_literals;

/// A file that is gone when the test is.
class TemporaryFile {
  public:
    explicit TemporaryFile(std::string_view text) : path_(testing::TempDir() + "settings_test") {
        std::ofstream(path_) << text;
    }
    ~TemporaryFile() { std::remove(path_.c_str()); }
    [[nodiscard]] const std::string& path() const { return path_; }

  private:
    std::string path_;
};

Settings http_with(const char* key, const Json& value) {
    return *Settings::read({{"url", "http://a"}, {key, value}}, seed::http_rows);
}

Result<std::string> token_in(const Json& path) {
    return read_secret(http_with("token-file", path), "token-file");
}

TEST(Settings, have_a_family_only_if_it_is_given) {
    EXPECT_EQ(family_of(*Settings::read({{"family", "ipv6"}}, seed::cloud_rows)), Family::Ipv6);
    EXPECT_EQ(family_of(*Settings::read(Json::object(), seed::cloud_rows)), std::nullopt);
}

TEST(Settings, leave_time_to_report_the_outcome) {
    EXPECT_EQ(budget_of(http_with("timeout", nullptr)), 29s);
    EXPECT_EQ(budget_of(http_with("timeout", "5s")), 4s);
    EXPECT_EQ(budget_of(http_with("timeout", "1s")), 500ms);
}

TEST(Settings, take_a_secret_from_a_file_without_the_white_space_around_it) {
    const TemporaryFile file("\n s3cret word \r\n");
    EXPECT_EQ(token_in(file.path()), "s3cret word");
    EXPECT_EQ(token_in(nullptr), "");
}

TEST(Settings, name_the_file_of_an_unreadable_secret_and_never_its_content) {
    const TemporaryFile blank(" \n");
    for (const std::string& path :
         {std::string("/nonexistent/token"), std::string("/"), blank.path()}) {
        const auto token = token_in(path);
        ASSERT_FALSE(token) << path;
        EXPECT_TRUE(token.error().message.starts_with("token-file: '" + path + "'"))
            << token.error().message;
    }
    const TemporaryFile huge("s3cret" + std::string(100'000, 'x'));
    const auto token = token_in(huge.path());
    ASSERT_FALSE(token);
    EXPECT_EQ(token.error().message.find("s3cret"), std::string::npos);
}

}  // namespace
}  // namespace scrimp::helpers

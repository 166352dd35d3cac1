#include "seed/settings.h"

#include <gtest/gtest.h>

#include "seed/document.h"
#include "seed/setting_rows.h"

namespace scrimp::seed {
namespace {

using namespace std::chrono_literals;

std::string mistake_in(const Json& config, SettingRows rows) {
    const auto settings = Settings::read(config, rows);
    return settings ? "none" : settings.error().message;
}

Json spelled(Json config, SettingRows rows) {
    spell_settings(config, rows);
    return config;
}

TEST(Settings, are_what_is_given_or_else_the_default) {
    const auto settings = Settings::read(
        {{"url", "http://a"}, {"publish", true}, {"timeout", "90s"}, {"expiry", nullptr}},
        http_rows);
    ASSERT_TRUE(settings) << settings.error().message;
    EXPECT_EQ(settings->text("url"), "http://a");
    EXPECT_EQ(settings->text("ca-file"), "");
    EXPECT_TRUE(settings->flag("publish"));
    EXPECT_EQ(settings->duration("timeout"), 90s);
    EXPECT_FALSE(settings->is_given("expiry"));
    EXPECT_EQ(settings->duration("expiry"), expiry_default);
    EXPECT_EQ(Settings::read({{"name", "a"}, {"port", "7"}}, dns_rows)->port("port"), 7);
    EXPECT_EQ(Settings::read({{"name", "a"}}, dns_rows)->port("port"), port_default);
}

TEST(Settings, report_the_first_mistake_with_its_key) {
    EXPECT_EQ(mistake_in({{"path", "a"}, {"expiry", "0.5s"}}, file_rows),
              "expiry: '0.5s' must be between 1s and 8760h");
    EXPECT_EQ(mistake_in({{"expiry", "0.5s"}}, file_rows), "path: required, and missing");
    EXPECT_EQ(mistake_in({{"pathh", "a"}}, file_rows), "pathh: unknown key; did you mean 'path'?");
    EXPECT_EQ(mistake_in({{"endpoints", "http://a"}, {"password-file", "/p"}}, etcd_rows),
              "username: must be set together with 'password-file'");
}

TEST(Settings, never_quote_a_url_or_the_value_of_a_header) {
    for (const Json& config :
         {Json{{"url", "ftp://a/?hunter2"}}, Json{{"url", "http://a:hunter2@b"}},
          Json{{"url", "http://a/\nhunter2"}}, Json{{"url", "http://a"}, {"headers", "hunter2"}},
          Json{{"url", "http://a"}, {"headers", {{"a", "hunter2\n"}}}}}) {
        const std::string mistake = mistake_in(config, http_rows);
        EXPECT_NE(mistake, "none") << config;
        EXPECT_EQ(mistake.find("hunter2"), std::string::npos) << mistake;
    }
}

TEST(Settings, accept_a_script_of_several_lines_and_any_file_name) {
    EXPECT_EQ(mistake_in({{"command", {"sh", "-c", "cd /srv\ncat seeds"}}}, exec_rows), "none");
    EXPECT_EQ(mistake_in({{"path", "/srv/a\tb"}}, file_rows), "none");
}

TEST(Settings, get_their_canonical_spelling) {
    EXPECT_EQ(
        spelled(
            {{"bucket", " s3://seeds/"}, {"path-style", "Yes"}, {"mode", "PREFIX"}, {"key", " k"}},
            s3_rows),
        Json({{"bucket", "seeds"}, {"path-style", true}, {"mode", "prefix"}, {"key", " k"}}));
    EXPECT_EQ(spelled({{"ip", " 10.0.0.5:7"}, {"port", ":7"}}, manual_rows),
              Json({{"ip", "10.0.0.5"}, {"port", 7}}));
    EXPECT_EQ(spelled({{"ip", "10.0.0.5:7"}, {"port", "8"}}, manual_rows)["ip"], "10.0.0.5:7");
    EXPECT_EQ(spelled({{"endpoints", "http://a, http://b"}}, etcd_rows)["endpoints"],
              Json::array({"http://a", "http://b"}));
    EXPECT_EQ(spelled({{"command", "seeds -v"}}, exec_rows)["command"],
              Json::array({"seeds", "-v"}));
}

}  // namespace
}  // namespace scrimp::seed

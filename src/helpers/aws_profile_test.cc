#include "helpers/credentials.h"

#include <gtest/gtest.h>

namespace scrimp::helpers {
namespace {

std::string value_in(std::string_view text, std::string_view key = "k",
                     std::string_view profile = "default", AwsFile file = AwsFile::Credentials) {
    const auto found = find_profile(text, file, profile);
    if (!found) return "no profile";
    const auto value = found->find(key);
    return value == found->end() ? "no key" : value->second;
}

TEST(AwsProfile, has_keys_in_any_case_before_either_sign) {
    EXPECT_EQ(value_in("[default]\nK = v"), "v");
    EXPECT_EQ(value_in("[default]\r\nK:v\r\n"), "v");
    EXPECT_EQ(value_in("[default]\nk = a:b=c"), "a:b=c");
    EXPECT_EQ(value_in("[default]\nk : a=b"), "a=b");
    EXPECT_EQ(value_in("[default]\nk=\n"), "");
    EXPECT_EQ(value_in("[default]\nk"), "no key");
    EXPECT_EQ(value_in("[default]\nk=1\n[other]\nk=2\n[default]\nK=3"), "3");
}

TEST(AwsProfile, begins_at_a_bracket_whatever_follows_it) {
    for (const char* section : {"[default] # mine", "[default];mine", "[default] see [other]",
                                "  [default]", "[ default ]"}) {
        EXPECT_EQ(value_in(std::string(section) + "\nk=v"), "v") << section;
    }
    EXPECT_EQ(value_in("#[default]\n[other]\nk=v"), "no profile");
    EXPECT_EQ(value_in("[Default]\nk=v"), "no profile");
}

TEST(AwsProfile, is_the_default_before_the_first_bracket) {
    EXPECT_EQ(value_in("k=v"), "v");
    EXPECT_EQ(value_in("export K='v'\n[other]\nk=2"), "v");
    EXPECT_EQ(value_in("[default\nk=v"), "v");
    EXPECT_EQ(value_in("k=v", "k", "other"), "no profile");
}

TEST(AwsProfile, has_no_comments) {
    EXPECT_EQ(value_in("[default]\n# k=1\n;k=2\n  # k=3\nk=4"), "4");
    EXPECT_EQ(value_in("[default]\nk = v # mine\n"), "v");
    EXPECT_EQ(value_in("[default]\nk = v\t;mine\n"), "v");
    EXPECT_EQ(value_in("[default]\nk = #v\n"), "");
    EXPECT_EQ(value_in("[default]\nk = v#1;2\n"), "v#1;2");
}

TEST(AwsProfile, has_no_quotes_and_no_shell_around_its_values) {
    EXPECT_EQ(value_in("[default]\nk = \"v\" # mine\n"), "v");
    EXPECT_EQ(value_in("[default]\nk='v'\n"), "v");
    EXPECT_EQ(value_in("[default]\nexport K=v\n"), "v");
    EXPECT_EQ(value_in("[default]\nk =\xc2\xa0v\xc2\xa0\n"), "v");
    EXPECT_EQ(value_in("[default]\nk = \"\n"), "\"");
    EXPECT_EQ(value_in("[default]\nk = \u201cv\u201d\n"), "v");
}

TEST(AwsProfile, goes_on_with_a_value_where_a_line_is_indented) {
    constexpr std::string_view nested = "[default]\ns3 =\n  k = 1\n\n  # no\n  more\nk = 2\n";
    EXPECT_EQ(value_in(nested, "s3"), "\nk = 1\nmore");
    EXPECT_EQ(value_in(nested), "2");
    EXPECT_EQ(value_in("[default]\n  k = 1\n  l = 2\n"), "1");
    EXPECT_EQ(value_in("[other]\nk = 1\n  [default]\nk = 2\n"), "no profile");
}

TEST(AwsProfile, is_called_so_in_the_configuration_but_for_the_default) {
    const auto in_config = [](std::string_view section, std::string_view profile) {
        return value_in(std::string(section) + "\nk=v", "k", profile, AwsFile::Config);
    };
    for (const char* section : {"[profile x]", "[ profile x ]", "[profile\t x] # mine",
                                "[profile \"x\"]", "[profile 'x']"}) {
        EXPECT_EQ(in_config(section, "x"), "v") << section;
    }
    for (const char* section : {"[profilex]", "[profile]", "[sso-session x]", "[]"}) {
        EXPECT_EQ(in_config(section, "x"), "no profile") << section;
    }
    EXPECT_EQ(in_config("[default]", "default"), "v");
    EXPECT_EQ(in_config("[profile default]", "default"), "v");
    EXPECT_EQ(in_config("[profile my own]", "my own"), "v");
    // As in the other file, unless that is another profile.
    EXPECT_EQ(in_config("[x]", "x"), "v");
    EXPECT_EQ(in_config("[x]\nk=1\n[profile x]", "x"), "v");
    EXPECT_EQ(value_in("[profile x]\nk=v", "k", "x"), "v");
    EXPECT_EQ(value_in("[profile x]\nk=1\n[x]\nk=v", "k", "x"), "v");
}

TEST(AwsProfile, is_named_with_the_others_of_its_file) {
    const std::vector<std::string> names = {"b", "a"};
    EXPECT_EQ(profile_names("[b]\n[a]\nk=v\n[b]", AwsFile::Credentials), names);
    EXPECT_EQ(profile_names("[profile b]\n[profile a]\n[services x]", AwsFile::Config), names);
}

TEST(KeyTable, is_what_the_console_or_a_spreadsheet_saved) {
    for (const char* table :
         {"Access key ID,Secret access key\nID,s/e+c\n",
          "User name,Access key ID,Secret access key,Link\njoe,ID,s/e+c,https://x\n",
          "\"Access key ID\";\"Secret access key\"\n\"ID\";\"s/e+c\"",
          "Access key ID\tSecret access key\nID\ts/e+c"}) {
        const auto keys = read_key_table(table);
        ASSERT_TRUE(keys) << table;
        EXPECT_EQ(keys->at("aws_access_key_id"), "ID") << table;
        EXPECT_EQ(keys->at("aws_secret_access_key"), "s/e+c") << table;
    }
    for (const char* text : {"", "[default]\nk=v", "Access key ID,Secret access key\n",
                             "Access key ID,Secret access key\nID"}) {
        EXPECT_FALSE(read_key_table(text)) << text;
    }
}

}  // namespace
}  // namespace scrimp::helpers

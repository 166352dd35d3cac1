#include "helpers/aws_profile.h"

#include <gtest/gtest.h>

namespace scrimp::helpers {
namespace {

/// Returns the value of the key "k", or why there is none.
std::string value_in(std::string_view text, const std::string& profile = "default",
                     AwsFile file = AwsFile::Credentials) {
    auto profiles = parse_aws_profiles(text, file);
    if (!profiles) return profiles.error().message;
    return profiles->contains(profile) ? (*profiles)[profile]["k"] : "no profile";
}

TEST(AwsProfile, has_keys_in_any_case) {
    EXPECT_EQ(value_in("[default]\nK = v"), "v");
    EXPECT_EQ(value_in("[default]\nk = a:b=c"), "a:b=c");
    EXPECT_EQ(value_in("[default]\n# Mine:\n  k : a=b"), "a=b");
    EXPECT_EQ(value_in("[default]\n  l = YQ==\n  k = 2\n"), "2");
    EXPECT_EQ(value_in("[default]\nk=" + std::string(5000, 'x')).size(), 5000U);
}

TEST(AwsProfile, begins_at_a_bracket_whatever_follows_it) {
    for (const char* section : {"[default] # mine", "[default];mine", "[default] see [other]",
                                "  [default]", "[ default ]"}) {
        EXPECT_EQ(value_in(std::string(section) + "\nk=v"), "v") << section;
    }
    EXPECT_EQ(value_in("#[default]\n[other]\nk=v"), "no profile");
    EXPECT_EQ(value_in("[Default]\nk=v"), "no profile");
}

TEST(AwsProfile, has_values_without_comments_and_quotes) {
    EXPECT_EQ(value_in("[default]\n# k=1\n;k=2\n  # k=3\nk=4"), "4");
    EXPECT_EQ(value_in("[default]\nk = v#1;2\n"), "v#1;2");
    for (const char* value :
         {"v # mine", "v\t;mine", "\"v\" # mine", "'v'", "\u00a0v\u00a0", "“v”"})
        EXPECT_EQ(value_in(std::string("[default]\nk = ") + value), "v") << value;
}

TEST(AwsProfile, omits_nested_settings) {
    EXPECT_EQ(value_in("[default]\ns3 =\n  k = 1\n\n  more\nec2 =\n  k = 2\nk = 3\n"), "3");
}

TEST(AwsProfile, is_named_as_in_either_file) {
    for (const char* section :
         {"[profile x]", "[ profile x ]", "[profile \"x\"]", "[x]", "[x]\nk=1\n[profile x]"})
        EXPECT_EQ(value_in(std::string(section) + "\nk=v", "x", AwsFile::Config), "v") << section;
    for (const char* section : {"[profilex]", "[profile]", "[sso-session x]"})
        EXPECT_EQ(value_in(std::string(section) + "\nk=v", "x", AwsFile::Config), "no profile");
    EXPECT_EQ(value_in("[profile x]\nk=v", "x"), "v");
    EXPECT_EQ(value_in("[x]\nk=v\n[profile x]\nk=1", "x"), "v");
}

TEST(AwsProfile, is_rejected_with_its_line) {
    EXPECT_EQ(value_in("[default]\nk=1\nk=2"), "line 3: invalid INI: duplicate key name");
    EXPECT_EQ(value_in("[default\nk=v"), "line 1: invalid INI: unmatched '['");
    EXPECT_EQ(value_in("[default]\nsecret"),
              "line 2: invalid INI: '=' character not found in line");
    EXPECT_EQ(value_in("k=v"), "a key precedes the first section; add the line [default]");
}

}  // namespace
}  // namespace scrimp::helpers

#include "text/json.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <ctime>
#include <string>
#include <string_view>

namespace scrimp {
namespace {

using namespace std::string_view_literals;

std::string outcome(std::string_view text, const JsonLimits& limits = {}) {
    const auto json = parse_edited_json(text, limits);
    return json ? json->dump() : json.error().message;
}

TEST(EditedJson, may_have_comments_and_final_commas) {
    constexpr std::string_view expected = R"({"a":[1,2],"b":"//#/**/ ,]"})";
    EXPECT_EQ(outcome(R"({"a":[1,2],"b":"//#/**/ ,]"})"), expected);
    EXPECT_EQ(
        outcome("// first\n{ /* a,\n } */ \"a\": [1, 2, # two\n ], \"b\": \"//#/**/ ,]\",}\n"),
        expected);
    EXPECT_EQ(outcome("```json\n{\"a\":[1,2,],\n\"b\":\"//#/**/ ,]\"}\n```\n"), expected);
    EXPECT_EQ(outcome("{\"a\":[1,2],\"b\":\"//#/**/ ,]\"},"), expected);
    EXPECT_EQ(outcome("[1/**/,2//\n]"), "[1,2]");
}

TEST(EditedJson, has_white_space_of_any_kind_between_its_tokens) {
    EXPECT_EQ(outcome("\xef\xbb\xbf{\xc2\xa0\"a\"\xe2\x80\x8b:\xe3\x80\x80[1,\xa0"
                      "2]\xe2\x80\xa8}\xc2\x85"),
              R"({"a":[1,2]})");
    // White space of a text stays.
    EXPECT_EQ(parse_edited_json("[\"a\xc2\xa0\xe2\x80\xa8z\"]")->at(0), "a\xc2\xa0\xe2\x80\xa8z");
    // A line of a comment ends where the editor ends it.
    EXPECT_EQ(outcome("[1, // one\xe2\x80\xa8"
                      "2]"),
              "[1,2]");
    // So a comment may be in any code page.
    EXPECT_EQ(outcome("[1 // gr\xfc\xdf\x93\n]"), "[1]");
}

TEST(EditedJson, names_another_format_or_an_empty_file) {
    for (const char* const text : {"", "\n \n", "\xef\xbb\xbf", "// nothing yet\n"}) {
        EXPECT_EQ(outcome(text), "is empty");
    }
    EXPECT_EQ(outcome("provider: manual\n"), "is YAML, not JSON");
    EXPECT_EQ(outcome("[node]\nport = 9999\n"), "is INI, not JSON");
    EXPECT_EQ(outcome("<html><body>404</body></html>"), "is a web page, not JSON");
    EXPECT_EQ(outcome("\x1f\x8b\x08"sv), "is compressed with gzip; unpack it with gunzip");
}

struct Case {
    const char* text;
    const char* told;
};

class EditedJsonMistake : public testing::TestWithParam<Case> {};

TEST_P(EditedJsonMistake, has_its_place_and_its_remedy) {
    EXPECT_EQ(outcome(GetParam().text), GetParam().told);
}

INSTANTIATE_TEST_SUITE_P(
    All, EditedJsonMistake,
    testing::Values(
        Case{"{\n  \"name\": \"b1\"\n  \"port\": 1\n}",
             "line 2, column 15: a comma is missing after \"b1\"; the line is: \"name\": \"b1\""},
        Case{"[1 2]", "line 1, column 3: a comma is missing after 1; the line is: [1 2]"},
        Case{"{\"a\" 1}",
             "line 1, column 5: a colon is missing after \"a\"; the line "
             "is: {\"a\" 1}"},
        Case{"{\n\"a\": \xe2\x80\x9cx y\xe2\x80\x9d\n}",
             "line 2, column 6: typographic quotes; write \"x y\"; the line is: \"a\": "
             "\xe2\x80\x9cx y\xe2\x80\x9d"},
        Case{"[\"a\xe2\x80\x9d, \"b\"]",
             "line 1, column 2: typographic quotes; write \"a\"; the line is: "
             "[\"a\xe2\x80\x9d, \"b\"]"},
        Case{"['x']", "line 1, column 2: single quotes; write \"x\"; the line is: ['x']"},
        Case{"{name: 1}",
             "line 1, column 2: quotes are missing around a key; write \"name\"; the "
             "line is: {name: 1}"},
        Case{"[shop.example]",
             "line 1, column 2: quotes are missing around a string; write "
             "\"shop.example\"; the line is: [shop.example]"},
        Case{"[True]", "line 1, column 2: JSON writes true in small letters; the line is: [True]"},
        Case{"[080]",
             "line 1, column 2: not a valid JSON number; write it as a string in quotes: \"080\"; "
             "the line is: [080]"},
        Case{"{\n\"a\": \"x\n}",
             "line 2, column 6: the string is not closed; write \" at its end; "
             "the line is: \"a\": \"x"},
        Case{"{\n\"a\": [1,\n2\n}",
             "line 4, column 1: the [ of line 2 is not closed yet; write ] "
             "before }; the line is: }"},
        Case{
            "{\"a\": 1\n",
            "line 1, column 1: the { is not closed; write } where it ends; the line is: {\"a\": 1"},
        Case{"{}}", "line 1, column 3: a } too many; remove it; the line is: {}}"},
        Case{"[1,,2]", "line 1, column 4: a comma too many; remove one; the line is: [1,,2]"},
        Case{"{\"a\":}", "line 1, column 6: a value is missing before }; the line is: {\"a\":}"},
        Case{"{} {}",
             "line 1, column 4: another value follows; write all of them in one list, in "
             "[ ]; the line is: {} {}"},
        Case{"\"a\": 1}",
             "line 1, column 1: a { is missing at the beginning; the line is: \"a\": "
             "1}"},
        Case{"{} /* x",
             "line 1, column 4: the comment is not closed; write */ at its end; the "
             "line is: {} /* x"},
        Case{"[\"C:\\Users\"]",
             "line 1, column 5: a string contains a single \\; write \\\\; the "
             "line is: [\"C:\\Users\"]"},
        Case{"[\"k\xe4se\"]",
             "line 1, column 4: a letter is not in UTF-8; save the file as UTF-8; "
             "the line is: [\"k\\xe4se\"]"},
        Case{"{\"Port\":1,\n\"port\":2}",
             "line 2, column 1: a key appears twice: 'port'; the line is: \"port\":2}"},
        Case{"{\"a\"\xef\xbc\x9a 1}",
             "line 1, column 5: a look-alike character is used instead of :; write :; the line is: "
             "{\"a\"\xef\xbc\x9a 1}"},
        Case{"{\"a\":\"x\"; \"b\":1}",
             "line 1, column 9: a look-alike character is used instead of ,; write ,; the line is: "
             "{\"a\":\"x\"; \"b\":1}"},
        Case{"{&quot;a&quot;: 1}",
             "line 1, column 2: quotes are HTML-escaped; write \"; the line is: "
             "{&quot;a&quot;: 1}"},
        Case{"[\"v1.eyJuIjoiYiIsImUiOjE3MDAwMDAwMDB9.c2lnbmF0dXJl\" 1]",
             "line 1, column 52: a comma is missing after \"v1.eyJuI...\"; the line is: "
             "[\"v1.eyJuI...\" "
             "1]"}));

TEST(EditedJson, is_not_quoted_where_it_holds_secrets) {
    const JsonLimits limits;
    for (const char* const text :
         {"[\"secret\" \"x\"]", "['secret']", "[secret]", "{secret: 1}", "[\"secret]", "secret",
          "{\"secret\":1,\"secret\":2}", "[\"\\secret\"]", "[\"secret\" 1e999]", "[1e999]"}) {
        const auto json = parse_edited_json(text, limits, Quoting::Hidden);
        ASSERT_FALSE(json) << text;
        EXPECT_EQ(json.error().message.find("secret"), std::string::npos) << json.error().message;
    }
}

TEST(EditedJson, keeps_the_limits_of_the_parser) {
    EXPECT_EQ(outcome("[[[[]]]]", {.depth_max = 3}), "nested more than 3 deep");
    EXPECT_EQ(outcome(std::string(500'000, '[')), "nested more than 16 deep");
    EXPECT_EQ(outcome("[1,2]", {.bytes_max = 4}), "is larger than 4 bytes");
    EXPECT_EQ(outcome("[1,2,3]", {.values_max = 3}), "holds more than 3 values");
}

TEST(EditedJson, takes_time_in_proportion_to_its_size) {
    // Each of these makes a reader look far ahead again and again, if it is careless.
    for (const std::string_view piece :
         {"'"sv, "'\n"sv, "',"sv, "/*"sv, "//"sv, "/"sv, "\""sv, "\"\\"sv, "`"sv, "{\"a\":"sv,
          "[],"sv, "\xe2\x80\x9c"sv, "\xa0"sv, "a "sv, "\"a\":1,"sv, "#"sv, "\r"sv, "- "sv}) {
        const auto processor_time = [piece](std::size_t bytes) {
            std::string text = "[";
            while (text.size() < bytes) text += piece;
            const std::clock_t start = std::clock();
            (void)parse_edited_json(text);
            return std::clock() - start;
        };
        // With a step for each pair of bytes it would be 400 times as much. The clock is coarse.
        const std::clock_t small = processor_time(5'000) + CLOCKS_PER_SEC / 1000;
        EXPECT_LT(processor_time(100'000), 100 * small) << piece;
    }
}

}  // namespace
}  // namespace scrimp

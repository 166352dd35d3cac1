#include "text/json.h"

#include <gtest/gtest.h>

#include <array>
#include <string>
#include <string_view>
#include <vector>

#include "base/random.h"
#include "base/replace.h"
#include "text/json_edit.h"

namespace scrimp {
namespace {

std::string outcome(std::string_view text, const JsonLimits& limits = {}) {
    const auto json = parse_edited_json(text, limits);
    return json ? json->dump() : json.error().message;
}

TEST(EditedJson, may_have_comments_and_trailing_commas) {
    EXPECT_EQ(
        outcome("// first\n{ /* a,\n } */ \"A\": [1, 2, // two\n ], \"b\": \"//#/**/ ,]\",}\n"),
        R"({"a":[1,2],"b":"//#/**/ ,]"})");
    EXPECT_EQ(outcome("[1/**/,2//\r]"), "[1,2]");
    EXPECT_EQ(outcome("[1] // without a line break"), "[1]");
    EXPECT_EQ(outcome("[1] /* a */\n// b\n"), "[1]");
    EXPECT_EQ(outcome("[1 // gr\xfc\xdf\x93\n]"), "[1]") << "a comment may be in any code page";
}

TEST(EditedJson, ends_a_block_comment_after_any_number_of_stars) {
    EXPECT_EQ(outcome(R"({/** Only the office **/ "allow": 1, /* The application */ "port": 2})"),
              R"({"allow":1,"port":2})");
    EXPECT_EQ(outcome("[/***/ 1, /****/ 2, /*/ 3 */ 4]"), "[1,2,4]");
}

std::string random_comment(Random& random) {
    constexpr auto parts = std::to_array<std::string_view>(
        {"*", "**", "/", "//", "/*", "\"", "\\", "'", " ", "\t", ",", "]", "}", "1", "\xfc", "é"});
    std::string body;
    for (std::uint64_t left = random.below(6); left > 0; --left)
        body += parts.at(random.below(parts.size()));
    constexpr auto line_ends = std::to_array({"\n", "\r\n", "\r"});
    const char* const line_end = line_ends.at(random.below(line_ends.size()));
    if (random.below(3) == 0) return "//" + body + (random.below(4) == 0 ? "*/" : "") + line_end;
    if (random.below(3) == 0) body.insert(0, line_end);
    replace_all(body, "*/", "* /");
    return "/*" + body + "*/";
}

TEST(EditedJson, has_the_same_value_with_any_comments_between_its_tokens) {
    constexpr auto tokens = std::to_array<std::string_view>({"{",
                                                             R"("allow")",
                                                             ":",
                                                             "[",
                                                             R"("10.0.0.0/8")",
                                                             ",",
                                                             R"("/* a */ // b")",
                                                             ",",
                                                             "]",
                                                             ",",
                                                             R"("\"/*\\")",
                                                             ":",
                                                             "{",
                                                             R"("port")",
                                                             ":",
                                                             "-1.5e3",
                                                             ",",
                                                             R"("*/")",
                                                             ":",
                                                             "null",
                                                             "}",
                                                             ",",
                                                             R"("cache")",
                                                             ":",
                                                             "true",
                                                             ",",
                                                             R"("deny")",
                                                             ":",
                                                             "[",
                                                             "]",
                                                             "}",
                                                             ""});
    std::string plain;
    for (const std::string_view token : tokens) plain += token;
    const Json value = parse_edited_json(plain).value();
    Json edited = value;
    edited.erase("cache");
    const std::vector<std::string> path{"cache"};
    for (std::uint64_t seed = 0; seed < 1000; ++seed) {
        Random random(seed);
        std::string text;
        for (const std::string_view token : tokens) {
            while (random.below(4) == 0) text += random_comment(random);
            text += token;
        }
        ASSERT_EQ(outcome(text), value.dump()) << "seed " << seed << ": " << text;
        ASSERT_EQ(outcome(with_member(text, path, nullptr).value_or("")), edited.dump()) << text;
    }
}

TEST(EditedJson, has_the_values_of_strict_json) {
    for (const std::string& text :
         {std::string(
              R"([0,-1,18446744073709551615,0.5,50.0,true,null,{"\u00e4\n":"\ud83d\ude00"}])"),
          "\"" + std::string(50'000, 'x') + "\\t" + std::string(50'000, 'y') + "\""})
        EXPECT_EQ(outcome(text), parse_json(text).value().dump());
    EXPECT_TRUE(parse_edited_json("443").value().is_number_unsigned());
}

TEST(EditedJson, is_empty_without_a_value) {
    for (const char* const text : {"", "\n \n", "\xef\xbb\xbf", "// nothing yet\n", "// nothing"})
        EXPECT_EQ(outcome(text), "is empty");
}

TEST(EditedJson, is_rejected_with_the_line_and_the_cause) {
    for (const auto& [text, cause] : std::initializer_list<std::pair<const char*, const char*>>{
             {"{\"a\": \"secret\"\n\"b\": 1}", "a comma or a colon is missing"},
             {"{\n\"a\" \"secret\"}", "a comma or a colon is missing"},
             {"{\"a\":\n/secret/path}", "not in double quotes"},
             {"[\n/secret]", "not in double quotes"},
             {"\n/secret", "must begin with { or ["},
             {"{\"a\":\n/* secret", "the file ends before"},
             {"\n/* secret\n{}", "the file ends before"},
             {"[1\n2]", "a comma is missing"},
             {"{\nsecret: 1}", "not in double quotes"},
             {"[\n“secret”]", "typographic quotes"},
             {"[\n'secret']", "single quotes"},
             {"[\n# secret\n]", "a comment must begin with //"},
             {"[\n\u00a0\"secret\"]", "non-breaking"},
             {"[\n\"secret\n]", "a string is not closed"},
             {"[\n\"C:\\secret\"]", "a backslash"},
             {"[\n\"s\xe4"
              "cret\"]",
              "not valid UTF-8"},
             {"[1,\n,2]", "unexpected ','"},
             {"{\"a\": [1\n}", "unexpected '}'"},
             {"{\n\"a\": 1", "the file ends before"},
             {"{}\n/* secret", "the file ends before"},
             {"{}\n{}", "more text follows the end"},
             {"[\n1e999]", "the number is too large"},
             {"{\"Port\":1,\n\"port\":2}", "the key 'port' appears twice"}}) {
        const std::string message = outcome(text);
        EXPECT_TRUE(message.starts_with("line 2, column ")) << text << ": " << message;
        EXPECT_NE(message.find(cause), std::string::npos) << text << ": " << message;
        EXPECT_EQ(message.find("secret"), std::string::npos) << message;
    }
}

TEST(EditedJson, gives_every_short_text_a_value_or_a_cause) {
    const std::string_view alphabet = "{}[],:\"\\/*\n1a";
    std::vector<std::string> texts{""};
    for (std::size_t i = 0; texts[i].size() < 4; ++i) {
        for (const char next : alphabet) texts.push_back(texts[i] + next);
    }
    for (const std::string& text : texts) {
        for (const char* const before : {"", "{\"a\":"}) {
            const auto json = parse_edited_json(before + text, {});
            EXPECT_TRUE(json || json.error().message == "is empty" ||
                        json.error().message.starts_with("line "))
                << text;
        }
    }
}

TEST(EditedJson, has_limits) {
    EXPECT_TRUE(outcome("[[[[]]]]", {.depth_max = 3}).ends_with("nested more than 3 deep"));
    EXPECT_TRUE(outcome(std::string(500'000, '[')).ends_with("nested more than 16 deep"));
    EXPECT_EQ(outcome("[1,2]", {.bytes_max = 4}), "is larger than 4 bytes");
    EXPECT_TRUE(outcome("[1,2,3]", {.values_max = 3}).ends_with("holds more than 3 values"));
}

}  // namespace
}  // namespace scrimp

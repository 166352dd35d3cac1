#include "text/formats/yaml.h"

#include <string>

#include <gtest/gtest.h>

#include "text/formats/readers_test.h"

namespace scrimp::formats_test {
namespace {

TEST(Yaml, reads_ordinary_files) {
    expect_rows(
        parse_yaml,
        {
            {"", "null"},
            {"# only a comment\n", "null"},
            {"---\n", R"("")"},
            {"\xEF\xBB\xBFKey: 1\r\nb:\r\n  - true\r\n", R"({"Key":"1","b":["true"]})"},
            {"a:\nb: ~\nc: null\nd: {}\ne: []", R"({"a":"","b":"~","c":"null","d":{},"e":[]})"},
            {"%YAML 1.1\n%TAG !e! tag:e,2000:\n---\na: !e!x 1", R"({"a":"1"})"},
            {"a: 1\n---\na: 2\nb: [", R"({"a":"1"})"},
            {"a: {k: 1}\nb: {k: 2}", R"({"a":{"k":"1"},"b":{"k":"2"}})"},
        });
}

TEST(Yaml, expands_aliases_and_merge_keys) {
    expect_rows(
        parse_yaml,
        {
            {"[&x [1], *x]", R"([["1"],["1"]])"},
            {"[&x 1, *x, &x 2, *x]", R"(["1","1","2","2"])"},
            {"[&x k, {*x : 1}]", R"(["k",{"k":"1"}])"},
            {"{a: 1, <<: {a: 2, b: 2, c: 2}, b: 1}", R"({"a":"1","b":"1","c":"2"})"},
            {"[&x {<<: {a: 1}}, {<<: [*x, {a: 2, b: 2}]}]", R"([{"a":"1"},{"a":"1","b":"2"}])"},
        });
}

TEST(Yaml, reports_errors_instead_of_dropping_values) {
    expect_rows(
        parse_yaml,
        {
            {"a: 1\nb: c: d", "is not valid YAML at line 2"},
            {"a: 1\n\nb: \xFF", "is not valid YAML at line 3"},
            {"a: 1\nb: 2\n'a': 3", "has a duplicate key at line 3"},
            {"&k a: 1\n*k : 2", "has a duplicate key at line 2"},
            {"<<: {a: 1}\n<<: {a: 2}", "has a duplicate key at line 2"},
            {"a: 1\n[b]: 2", "has a key that is not a string at line 2"},
            {"a: 1\n<<: b", "has a merge key (<<) whose value is not a mapping at line 2"},
            {"<<: [{a: 1}, [b]]", "has a merge key (<<) whose value is not a mapping at line 1"},
            {"a: 1\nb: *x", "has an undefined alias at line 2"},
        });
}

TEST(Yaml, limits_nesting) {
    const std::string too_deep = "is nested more than 32 levels deep at line 1";
    const std::string deepest = times(32, "[") + times(32, "]");
    expect_rows(parse_yaml, {
                                {deepest, deepest},
                                {"[" + deepest + "]", too_deep},
                                {times(100'000, "["), too_deep},
                                {times(100'000, "{"), too_deep},
                                {times(50'000, "{a: "), too_deep},
                                {times(100'000, "- "), too_deep},
                                {times(100'000, "? "), too_deep},
                                {"a: 1\nb: " + times(100'000, "[\n"),
                                 "is nested more than 32 levels deep at line 33"},
                                {"&x [*x, *x]", too_deep},
                                {"&x {<<: *x}", too_deep},
                                {"[&x " + times(31, "[") + times(31, "]") + ", [*x]]", too_deep},
                            });
}

TEST(Yaml, does_not_count_brackets_in_scalars_and_comments) {
    const std::string brackets = times(100, "[{");
    expect_rows(parse_yaml,
                {
                    {"'" + brackets + "' # " + brackets, '"' + brackets + '"'},
                    {"|-\n " + brackets, '"' + brackets + '"'},
                    {"a" + brackets, "\"a" + brackets + '"'},
                    {times(100, "[']', "), "is nested more than 32 levels deep at line 1"},
                });
}

TEST(Yaml, limits_expansion) {
    const auto bomb = [](const std::string& open, const std::string& close) {
        std::string text = "- &a0 {k: v}\n";
        for (int level = 0; level < 9; ++level) {
            text.append("- &a").append(std::to_string(level + 1)).append(open);
            text.append(times(9, "*a" + std::to_string(level) + ",")).append(close);
        }
        return text;
    };
    const std::string large(100'000, 'x');
    expect_rows(
        parse_yaml,
        {
            {bomb(" [", "]\n"), "expands to more than 100000 values"},
            {bomb(" {<<: [", "]}\n"), "expands to more than 100000 values"},
            {"[" + times(100'000, "1,") + "]", "expands to more than 100000 values"},
            {"[&x " + large + times(100, ", *x") + "]", "expands to more than 8 MB"},
            {"? " + large + "\n: {" + times(100, "k@: 1,") + "}", "expands to more than 8 MB"},
            {"%TAG ! " + large + "\n---\n" + times(100, "- !a 1\n"), "expands to more than 8 MB"},
            {times(32, "%TAG !@! a\n") + "--- 1", R"("1")"},
            {times(33, "%TAG !@! a\n") + "--- 1", "has more than 32 YAML directives"},
        });
}

TEST(Yaml, accepts_large_files) {
    EXPECT_EQ(parse_yaml(times(10'000, "- &a@ 1\n- *a@\n")).value().size(), 20'000U);
    const std::string middlewares =
        times(4000, "    m@:\n      ipAllowList:\n        sourceRange: [10.0.0.0/8]\n");
    EXPECT_EQ(
        parse_yaml("http:\n  middlewares:\n" + middlewares).value()["http"]["middlewares"].size(),
        4000U);
}

}  // namespace
}  // namespace scrimp::formats_test

#include "text/formats/toml.h"

#include <string>

#include <gtest/gtest.h>

#include "text/formats/readers_test.h"

namespace scrimp::formats_test {
namespace {

TEST(Toml, reads_ordinary_files) {
    expect_rows(
        parse_toml,
        {
            {"", "{}"},
            {"# only a comment, café", "{}"},
            {"\xEF\xBB\xBF[Http.TLS]\r\nKey = 'Café'\r\n", R"({"http":{"tls":{"key":"Café"}}})"},
            {"a = [1, -2, 0x10, 1.5, true, {}, []]", R"({"a":[1,-2,16,1.5,true,{},[]]})"},
            {"a = [2024-05-27, 07:32:00, inf]", R"({"a":["2024-05-27","07:32:00","inf"]})"},
            {"[[a]]\nb.c = 1\n[[a]]\n'b.c' = 2", R"({"a":[{"b":{"c":1}},{"b.c":2}]})"},
            {"a = \"\"\"b\\\n  c\\\\é\"\"\"", R"({"a":"bc\\é"})"},
        });
    EXPECT_EQ(read_port(parse_toml("port = 80").value()["port"]).value(), 80);
}

TEST(Toml, reports_errors_instead_of_dropping_values) {
    expect_rows(parse_toml, {
                                {"a = 1\na = 2", "is not valid TOML at line 2"},
                                {"A = 1\na = 2", "has keys that differ only in case at line 2"},
                                {"a = 'b\nc = 1", "is not valid TOML at line 1"},
                            });
}

TEST(Toml, handles_input_that_breaks_assumptions_of_the_library) {
    expect_rows(parse_toml, {
                                {"[=", "is not valid TOML at line 1"},
                                {"[[[a]]]", "is not valid TOML at line 1"},
                                {"a = [}", "is not valid TOML at line 1"},
                                {"a = 2024-05-27T:00:00", "is not valid TOML at line 1"},
                                {"a = 1\né = 2", "is not valid TOML at line 2"},
                                {"a = 1'é'", "is not valid TOML at line 1"},
                                {"a = \"\"\"\\\n é\"\"\"", R"({"a":"é"})"},
                            });
}

TEST(Toml, limits_nesting) {
    const std::string too_deep = "is nested more than 32 levels deep at line 1";
    const std::string name = times(100'000, "a.") + "a";
    expect_rows(
        parse_toml,
        {
            {times(31, "a.") + "a = 1", times(32, R"({"a":)") + "1" + times(32, "}")},
            {times(32, "a.") + "a = 1", too_deep},
            {"[" + name + "]", too_deep},
            {"[[" + name + "]]", too_deep},
            {name + " = 1", too_deep},
            {"a = {" + name + " = 1}", too_deep},
            {"[" + times(20'000, R"("]" . '=' . )") + "a]", too_deep},
            {"a = " + times(100'000, "["), too_deep},
            {"a = " + times(50'000, "{a="), too_deep},
            {"a = " + times(32, "{" + times(32, "a.") + "a = ") + "1" + times(32, "}"), too_deep},
            {"[" + times(20, "a.") + "a]\n" + times(20, "a.") + "a = 1",
             "is nested more than 32 levels deep at line 2"},
        });
}

TEST(Toml, does_not_count_dots_and_brackets_in_strings_and_comments) {
    const std::string noise = times(100, ".[{");
    const std::string member = R"({"a":")" + noise + R"("})";
    expect_rows(parse_toml,
                {
                    {"a = '" + noise + "' # " + noise, member},
                    {"a = '''\n" + noise + "'''", member},
                    {"a = \"\"\"\n" + noise + "\"\"\"", member},
                    {R"(a = "\")" + noise + '"', R"({"a":"\")" + noise + R"("})"},
                    {R"(a = """\""")" + noise + R"(""")", R"({"a":"\"\"\")" + noise + R"("})"},
                    {"'" + noise + "' = 1", "{\"" + noise + "\":1}"},
                    {"a = [" + times(100, "1.5,") + "]", R"({"a":[)" + times(99, "1.5,") + "1.5]}"},
                });
}

TEST(Toml, finds_a_long_key_after_every_kind_of_string) {
    const std::string rest = ", " + times(100'000, "a.") + "a = 1}";
    for (const char* const value :
         {R"("")", "''", R"("\\")", R"('\')", R"("#")", R"("'")", R"('"')", R"("""""")",
          R"("""a"""")", R"("""a""""")", "'''a''''", R"('''\''')"}) {
        expect_rows(parse_toml, {{std::string("t = {s = ").append(value).append(rest),
                                  "is nested more than 32 levels deep at line 1"}});
    }
    expect_rows(parse_toml,
                {{"# '''\nt = {s = 1" + rest, "is nested more than 32 levels deep at line 2"}});
}

TEST(Toml, limits_tables_and_expansion) {
    const std::string too_many = "has more than 40000 table names in its headers and dotted keys";
    expect_rows(parse_toml,
                {
                    {times(40'001, "[[@]]\n"), too_many},
                    {times(4001, "[@.a.a.a.a.a.a.a.a.a]\n"), too_many},
                    {times(4001, "@.a.a.a.a.a.a.a.a.a.a = 1\n"), too_many},
                    {"a = [" + times(100'000, "1,") + "]", "expands to more than 100000 values"},
                    {"[" + std::string(100'000, 'x') + "]\n" + times(100, "k@ = 1\n"),
                     "expands to more than 8 MB"},
                });
}

TEST(Toml, accepts_large_files) {
    const std::string text =
        times(4000, "[http.middlewares.m@.ipAllowList]\nsourceRange = ['10.0.0.0/8']\n");
    EXPECT_EQ(parse_toml(text).value()["http"]["middlewares"].size(), 4000U);
    EXPECT_EQ(parse_toml("a = [\n" + times(41'000, "[1.5],\n") + "]").value()["a"].size(), 41'000U);
}

}  // namespace
}  // namespace scrimp::formats_test

#include "text/json_writer.h"

#include <gtest/gtest.h>

namespace scrimp {
namespace {

TEST(JsonWriter, escapes_what_json_does_not_bear) {
    JsonWriter json;
    json.begin_object();
    json.field("a\"b", std::string_view("line\nbreak \\ \x01 \xff"));
    json.field("n", -5);
    json.key("list");
    json.begin_list();
    json.value(true);
    json.value(std::uint64_t{18446744073709551615U});
    json.begin_object();
    json.end_object();
    json.end_list();
    json.end_object();
    EXPECT_EQ(std::move(json).take(),
              "{\"a\\\"b\":\"line\\nbreak \\\\ \\u0001 \\u00ff\",\"n\":-5,"
              "\"list\":[true,18446744073709551615,{}]}\n");
}

TEST(JsonWriter, keeps_the_bytes_of_strings_for_programs) {
    JsonWriter json(JsonStyle::Compact);
    json.begin_object();
    json.list_field("names", std::vector<std::string>{"M\\xc3\\xbcller", "Müller"});
    json.raw_field("ratio", "0.5");
    json.end_object();
    EXPECT_EQ(std::move(json).take_without_newline(),
              R"({"names":["M\\xc3\\xbcller","Müller"],"ratio":0.5})");
}

TEST(JsonWriter, indents_each_value_on_a_line_of_its_own) {
    JsonWriter json(JsonStyle::Indented);
    json.begin_object();
    json.begin_list("empty");
    json.end_list();
    json.begin_list("routes");
    json.begin_object();
    json.field("terminal", true);
    json.end_object();
    json.raw(R"({"a": 1})");
    json.end_list();
    json.end_object();
    EXPECT_EQ(std::move(json).take(), R"({
  "empty": [],
  "routes": [
    {
      "terminal": true
    },
    {"a": 1}
  ]
}
)");
}

TEST(JsonWriter, replaces_invalid_utf8_in_a_tree) {
    const Json tree{{"b", "\xff"}, {"a", "ü"}};
    EXPECT_EQ(json_text(tree), "{\"a\":\"ü\",\"b\":\"\ufffd\"}");
    EXPECT_EQ(ascii_json_text(tree), R"({"a":"\u00fc","b":"\ufffd"})");
    EXPECT_EQ(indented_json_text(Json{{"a", 1}}), "{\n  \"a\": 1\n}\n");
}

}  // namespace
}  // namespace scrimp

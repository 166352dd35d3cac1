#include "text/struct_fields.h"

#include <vector>

#include <gtest/gtest.h>

#include "text/json_writer.h"

namespace scrimp {
namespace {

struct Listener {
    std::uint16_t port = 0;
    std::string name = "unnamed";
    std::optional<bool> tls{};
    std::vector<Listener> others{};
};

void visit_fields(StructFields& json, Listener& listener) {
    json.required("port", listener.port);
    json.optional("name", listener.name, {.chars = 8});
    json.unless_empty("tls", listener.tls);
    json.unless_empty("others", listener.others, {.entries = 2});
}

std::string rewritten(std::string_view text) {
    const auto listener = parse_struct<Listener>(text);
    return listener ? json_text(struct_json(*listener)) : "malformed";
}

TEST(StructFields, writes_what_it_has_read) {
    const std::string text =
        R"({"name":"","others":[{"name":"b","port":0}],"port":80,"tls":false})";
    EXPECT_EQ(rewritten(text), text);
}

TEST(StructFields, refuses_a_missing_key_and_a_value_of_another_type) {
    for (const char* const text :
         {"[]", "{}", R"({"port":null})", R"({"port":"80"})", R"({"port":-5})", R"({"port":65536})",
          R"({"port":1.5})", R"({"port":80,"tls":1})", R"({"port":80,"name":7})",
          R"({"port":80,"others":{}})"}) {
        EXPECT_EQ(rewritten(text), "malformed") << text;
    }
}

TEST(StructFields, ignores_unknown_keys_and_applies_its_limits) {
    EXPECT_EQ(rewritten(R"({"port":1,"later":[],"name":"\u001b"})"),
              R"({"name":"unnamed","port":1})");
    EXPECT_EQ(rewritten(R"({"port":1,"name":"123456789"})"), R"({"name":"12345678","port":1})");
}

TEST(StructFields, skips_and_counts_the_malformed_entries_of_a_list) {
    std::size_t skipped = 0;
    const auto read = read_struct<Listener>(
        Json::parse(R"({"port":1,"others":[{},{"port":2},7,{"port":3},{"port":4}]})"), &skipped);
    ASSERT_EQ(read.value().others.size(), 2U);
    EXPECT_EQ(read->others.back().port, 3);
    EXPECT_EQ(skipped, 2U);
}

}  // namespace
}  // namespace scrimp

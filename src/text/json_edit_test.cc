#include "text/json_edit.h"

#include <algorithm>
#include <array>
#include <vector>

#include <gtest/gtest.h>

#include "base/random.h"

namespace scrimp {
namespace {

std::string after_edit(std::string_view text, const std::vector<std::string>& path,
                       const Json& value) {
    const Result<std::string> changed = with_member(text, path, value);
    return changed ? *changed : changed.error().message;
}

TEST(JsonEdit, keeps_comments_and_layout) {
    const std::string file = "// Mine.\n{\n\t\"A\": 1, /* } */\n\t\"b\": {}  // \"c\": 0\n}\n";
    EXPECT_EQ(after_edit(file, {"a"}, "x"),
              "// Mine.\n{\n\t\"A\": \"x\", /* } */\n\t\"b\": {}  // \"c\": 0\n}\n");
    const std::string longer = after_edit(file, {"c", "d"}, 2);
    EXPECT_EQ(
        longer,
        "// Mine.\n{\n\t\"A\": 1, /* } */\n\t\"b\": {},  // \"c\": 0\n\t\"c\": {\"d\":2}\n}\n");
    EXPECT_EQ(after_edit(longer, {"c"}, nullptr), file);
    EXPECT_EQ(after_edit(file, {"c", "d"}, nullptr), file);
    EXPECT_EQ(after_edit("[]", {"a"}, 1), "is not a JSON object");
}

// with_member() fails unless its text has the value that was asked for.
TEST(JsonEdit, succeeds_wherever_comments_stand) {
    constexpr std::array gaps{"", " ", "\n  ", "\r\n", "/*!\",}*/", " //!{\n", " //!\"\n"};
    const std::vector<std::vector<std::string>> paths{{"a"}, {"z"}, {"e"}, {"b", "c"}, {"b", "z"}};
    Random random(1);
    for (int round = 0; round < 500; ++round) {
        std::string text;
        for (const char* const token :
             {"{", R"("a")", ":", R"("//\"}")", ",", R"("b")", ":", "{", R"("c")", ":", "[1,{}]",
              ",", "}", ",", R"("e")", ":", "-1e3", "}"}) {
            // A comment within a member would be removed with it.
            const bool is_within = *token == ':' || text.ends_with(':');
            text.append(gaps.at(random.below(is_within ? 4 : gaps.size()))).append(token);
        }
        const auto comments = std::ranges::count(text, '!');
        for (int step = 0; step < 6; ++step) {
            const auto changed = with_member(text, paths[random.below(paths.size())],
                                             random.chance(0.5) ? Json() : Json(step));
            ASSERT_TRUE(changed) << text;
            text = *changed;
        }
        ASSERT_EQ(std::ranges::count(text, '!'), comments) << text;
    }
}

}  // namespace
}  // namespace scrimp

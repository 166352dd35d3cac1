#include "text/pasted_words.h"

#include <gtest/gtest.h>

namespace scrimp {
namespace {

using Words = std::vector<std::string>;

TEST(PastedWords, restores_dashes_spaces_and_quotes) {
    for (const auto& [typed, plain] : std::vector<std::pair<Words, Words>>{
             {{"serve", "\u2014basic-auth", "ann"}, {"serve", "--basic-auth", "ann"}},
             {{"serve", "\u2013-basic\u2011auth=ann"}, {"serve", "--basic-auth=ann"}},
             {{"logs", "\u2013f"}, {"logs", "-f"}},
             {{"serve\u00a0a.example", "80\u00a0--hsts"}, {"serve", "a.example", "80", "--hsts"}},
             {{"on", "--reason", "\u201cnew", "disk\u201d"}, {"on", "--reason", "new disk"}},
             {{"on", "\u2014reason=\u201ea\u201c", "b"}, {"on", "--reason=a", "b"}},
             {{"deploy", "a", "\u2014", "b", "\u2014c"}, {"deploy", "a", "--", "b", "\u2014c"}}})
        EXPECT_EQ(plain_words(typed), plain);
}

TEST(PastedWords, keeps_values) {
    for (const Words& typed : std::vector<Words>{{"serve", "m\u00fcnchen.example", "-1"},
                                                 {"on", "\u201ca\u201d or \u201cb\u201d"},
                                                 {"on", "\u2019tis", "\u2014", "30\u00a0s"},
                                                 {"deploy", "--", "\u201ca\u201d"}})
        EXPECT_EQ(plain_words(typed), typed);
}

}  // namespace
}  // namespace scrimp

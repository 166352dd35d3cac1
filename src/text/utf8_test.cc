#include "text/edited_text.h"

#include <gtest/gtest.h>

#include <string>

namespace scrimp {
namespace {

TEST(Utf8, has_one_form_for_each_character) {
    for (const char* text : {"", "a", "\xc3\xbc", "\xe2\x82\xac", "\xed\x9f\xbf",
                             "\xf0\x9f\x98\x80", "\xf4\x8f\xbf\xbf"}) {
        EXPECT_TRUE(is_utf8(text)) << text;
    }
    for (const char* bytes :
         {"\xfc", "\xc3", "\xc3(", "\xc0\xaf", "\xe0\x80\xaf", "\xed\xa0\x80", "\xf4\x90\x80\x80",
          "\xf8\x88\x80\x80\x80", "\xe2\x82", "\xe2\x82(", "a\x80"}) {
        EXPECT_FALSE(is_utf8(bytes));
    }
}

}  // namespace
}  // namespace scrimp

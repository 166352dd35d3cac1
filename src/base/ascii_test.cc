#include "base/ascii.h"

#include <cstdint>

#include <gtest/gtest.h>

namespace scrimp::ascii {
namespace {

TEST(Ascii, classes_exclude_controls_and_bytes_beyond_ascii) {
    EXPECT_TRUE(is_alphanumeric_or("-_", "aZ09-_"));
    EXPECT_FALSE(is_alphanumeric_or("-_", "a.b"));
    EXPECT_TRUE(is_printable("a ~"));
    EXPECT_FALSE(is_visible("a ~"));
    EXPECT_TRUE(is_visible("a\"b"));
    EXPECT_FALSE(is_visible("a\"b", "\""));
    for (const char* text : {"\t", "\x7f", "ü"}) {
        EXPECT_FALSE(is_printable(text) || is_visible(text) || is_alphanumeric_or("", text));
    }
}

TEST(Ascii, an_integer_takes_the_whole_text_and_fits_its_type) {
    EXPECT_EQ(parse_integer<int>("-12"), -12);
    EXPECT_EQ(parse_integer<std::uint8_t>("fF", 16), 255);
    for (const char* text : {"", "256", "-1", "+1", " 1", "1x"}) {
        EXPECT_FALSE(parse_integer<std::uint8_t>(text)) << text;
    }
}

}  // namespace
}  // namespace scrimp::ascii

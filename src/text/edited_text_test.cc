#include "text/edited_text.h"

#include <gtest/gtest.h>

#include <string>
#include <string_view>

namespace scrimp {
namespace {

using namespace std::string_view_literals;

/// ASCII as UTF-16.
std::string utf16(std::string_view text, bool big_endian) {
    std::string wide;
    for (const char c : text) wide += big_endian ? std::string{'\0', c} : std::string{c, '\0'};
    return wide;
}

std::string decoded(std::string_view bytes) {
    auto text = decode_text(bytes);
    return text ? *text : text.error().message;
}

TEST(EditedText, is_the_same_in_every_encoding_that_editors_save) {
    const std::string text = "{\n  \"a\": 1\n}\n";
    EXPECT_EQ(decoded(text), text);
    EXPECT_EQ(decoded("\xef\xbb\xbf" + text), text);
    EXPECT_EQ(decoded("\xef\xbb\xbf\xef\xbb\xbf" + text), text);
    for (const bool big_endian : {false, true}) {
        EXPECT_EQ(decoded(utf16(text, big_endian)), text);
        EXPECT_EQ(decoded((big_endian ? "\xfe\xff" : "\xff\xfe") + utf16(text, big_endian)), text);
    }
    // echo >> file, by a program that knows only bytes.
    EXPECT_EQ(decoded("\xff\xfe" + utf16("ab", false) + "\n"), "ab");
}

TEST(EditedText, keeps_letters_beyond_ascii) {
    // "aé€😀" in UTF-16, little endian.
    EXPECT_EQ(decoded("\xff\xfe"
                      "a\0\xe9\0\xac\x20\x3d\xd8\x00\xde"sv),
              "a\xc3\xa9\xe2\x82\xac\xf0\x9f\x98\x80");
    EXPECT_EQ(decoded("gr\xfc\xdf"), "gr\xfc\xdf");  // Of an unknown code page: left as it is.
}

TEST(EditedText, has_one_kind_of_line_end) {
    EXPECT_EQ(decoded("a\r\nb\rc\n\r\n"), "a\nb\nc\n\n");
    EXPECT_EQ(decoded("\xff\xfe"sv), "");
    EXPECT_EQ(decoded(""), "");
}

TEST(EditedText, is_rejected_if_it_is_not_text) {
    EXPECT_TRUE(decoded("\x1f\x8b\x08\0"sv).starts_with("has a zero byte in line 1"));
    EXPECT_TRUE(decoded("a\nb\0c"sv).starts_with("has a zero byte in line 2"));
    EXPECT_EQ(decoded("\xff\xfe\0\xd8"sv), "is not valid UTF-16; save it as UTF-8");
    EXPECT_EQ(decoded("\xff\xfe{\0a"sv), "is not valid UTF-16; save it as UTF-8");
}

TEST(EditedText, has_no_white_space_of_any_kind_around_it) {
    EXPECT_EQ(without_outer_space(" \t\xc2\xa0k e\xc2\xa0y\xe2\x80\x8b\xef\xbb\xbf\r\n"),
              "k e\xc2\xa0y");
    // The second byte of this letter alone would be a space.
    EXPECT_EQ(without_outer_space("\xc3\xa0"), "\xc3\xa0");
    EXPECT_EQ(without_outer_space(" \xe2\x80\xa8 "), "");
}

}  // namespace
}  // namespace scrimp

#include "text/edited_text.h"

#include <gtest/gtest.h>

#include <string>
#include <utility>

#include "base/strings.h"
#include "base/unescape.h"
#include "text/json_writer.h"
#include "text/table.h"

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

TEST(Unescaped, shows_letters_however_often_they_were_escaped) {
    for (const std::string text : {"Müller", "日本語", "€ 😀", "plain"}) {
        EXPECT_EQ(unescaped(printable(text, 200)), text);
        EXPECT_EQ(unescaped(printable(printable(text, 200), 200)), text);
    }
    EXPECT_EQ(unescaped(printable("a\\ü", 200)), "a\\\\ü");
    EXPECT_EQ(unescaped(printable("üüü", 16)), "ü...") << "not cut within a letter";
}

TEST(Unescaped, keeps_controls_invalid_bytes_and_bidi_overrides_escaped) {
    for (const char* text :
         {R"(\x1b[31m)", R"(\x0a)", R"(\xc2\x9b)", R"(\xe2\x80\xae)", R"(\xe2\x81\xa6)", R"(\xfc)",
          R"(\xc3)", R"(\xc0\xaf)", R"(\xc3\xb)", R"(\x41)", "\\", "\\x"}) {
        EXPECT_EQ(unescaped(text), text);
    }
}

TEST(Unescaped, is_what_json_and_tables_show) {
    JsonWriter json;
    json.value(std::string_view("M\\xc3\\xbcller Müller \xfc"));
    EXPECT_EQ(std::move(json).take(), "\"Müller Müller \\u00fc\"\n");
    TextTable table({"NAME", "STATE"});
    table.add({printable("Müller", 80), "up"});
    EXPECT_EQ(table.text(), "NAME    STATE\nMüller  up\n");
}

}  // namespace
}  // namespace scrimp

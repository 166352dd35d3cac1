#include "app/certificates/pair.h"

#include <gtest/gtest.h>

namespace scrimp::app {
namespace {

const std::string line(64, 'A');

std::string block(const std::string& label, const std::string& body) {
    return "-----BEGIN " + label + "-----\n" + body + "\n-----END " + label + "-----\n";
}

TEST(PemText, is_written_anew_whatever_stands_around_the_blocks) {
    const std::string one = block("CERTIFICATE", line + "\nBBBB");
    const std::string other = block("CERTIFICATE", "CCCC");
    const std::string joined = one.substr(0, one.size() - 1) + other;  // Without a line's end.
    std::string windows;
    for (const char c : one + other) windows += c == '\n' ? std::string("\r\n") : std::string(1, c);
    for (const std::string& text :
         {one + other, joined, windows, "\xef\xbb\xbf" + joined, "Bag Attributes\n" + one + other,
          block("CERTIFICATE", line + "BBBB") + other}) {
        const auto clean = clean_certificates(text);
        ASSERT_TRUE(clean) << text;
        EXPECT_EQ(*clean, one + other) << text;
    }
}

TEST(PemText, that_ends_in_a_certificate_is_not_whole) {
    const std::string one = block("CERTIFICATE", line);
    const auto clean = clean_certificates(one + one.substr(0, 60));
    ASSERT_FALSE(clean);
    EXPECT_EQ(clean.error().message, "ends in the middle of a certificate");
}

TEST(PemText, with_other_characters_than_base64_is_damaged) {
    const auto clean =
        clean_certificates(block("CERTIFICATE", line) + block("CERTIFICATE", "AA\x88\x06"));
    ASSERT_FALSE(clean);
    EXPECT_EQ(clean.error().message, "has a damaged certificate");
}

TEST(PemText, of_a_pair_has_the_key_and_nothing_that_stands_beside_it) {
    const std::string certificates = block("CERTIFICATE", line);
    const std::string key = block("EC PRIVATE KEY", "KKKK");
    EXPECT_EQ(
        clean_pair(certificates, "\xef\xbb\xbf" + block("EC PARAMETERS", "PPPP") + key).text(),
        certificates + "\n" + key);
    EXPECT_TRUE(holds_pair(certificates + key));
    EXPECT_FALSE(holds_pair(certificates));
    EXPECT_FALSE(holds_pair(key));
}

}  // namespace
}  // namespace scrimp::app

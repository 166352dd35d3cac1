#include "text/url.h"

#include <gtest/gtest.h>

namespace scrimp {
namespace {

TEST(Url, keeps_its_parts_as_they_were_typed) {
    const auto url = split_url("HTTPS://ann:x@bücher.example:8443/a b/%41%?q[]=1#top");
    ASSERT_TRUE(url);
    EXPECT_EQ(url->scheme, "https");
    EXPECT_EQ(url->authority, "bücher.example:8443");
    EXPECT_EQ(url->path, "/a b/%41%");
    EXPECT_TRUE(url->has_user && url->has_query && url->has_fragment && url->is_web());
    EXPECT_EQ(split_url("http://[fd00::1]:80").value().authority, "[fd00::1]:80");
    EXPECT_EQ(split_url("http://a?b/c").value().path, "");
}

TEST(Url, needs_a_scheme_and_an_authority) {
    for (const char* text : {"", "a.example", "/a", "mailto:a@b", "://a", "http://a:port"})
        EXPECT_FALSE(split_url(text)) << text;
    EXPECT_FALSE(split_url("http:///a").value().is_web());
}

TEST(Url, has_a_scheme_only_at_its_start) {
    std::string_view text = "TCP://8080";
    EXPECT_EQ(take_scheme(text), "tcp");
    EXPECT_EQ(text, "8080");
    for (const char* other : {"a.example:80", "/go?to=https://a", "unix:/run/a", "[::1]:80"})
        EXPECT_FALSE(has_scheme(other)) << other;
}

TEST(Url, encodes_and_decodes_every_byte) {
    std::string bytes;
    for (int i = 0; i < 256; ++i) bytes += static_cast<char>(i);
    EXPECT_EQ(percent_decoded(percent_encoded(bytes)), bytes);
    EXPECT_EQ(percent_encoded("a/b c+ü~"), "a%2Fb%20c%2B%C3%BC~");
    EXPECT_EQ(percent_encoded("a/b c", true), "a/b%20c");
    EXPECT_EQ(percent_decoded("a+b"), "a+b");
    for (const char* malformed : {"%", "%4", "%zz", "a%", "%41%"})
        EXPECT_FALSE(percent_decoded(malformed)) << malformed;
}

TEST(Url, decodes_a_query) {
    EXPECT_EQ(parse_query("a=1+2&&b&c=%26=%2B"),
              (QueryParameters{{"a", "1 2"}, {"b", ""}, {"c", "&=+"}}));
    EXPECT_FALSE(parse_query("a=%"));
}

}  // namespace
}  // namespace scrimp

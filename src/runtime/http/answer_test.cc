#include "runtime/http/client.h"

#include <gtest/gtest.h>

namespace scrimp::runtime {
namespace {

constexpr std::size_t bytes_max = 100;

TEST(HttpAnswer, bounds_what_waits_and_not_what_was_taken_away) {
    HttpAnswerReader reader(bytes_max);
    ASSERT_TRUE(reader.take("HTTP/1.1 200 OK\r\n\r\n"));
    for (int i = 0; i < 50; ++i) {
        ASSERT_TRUE(reader.take("one more line\n")) << i;
        EXPECT_EQ(reader.body(), "one more line\n");
        reader.body().clear();
    }
    EXPECT_FALSE(reader.take(std::string(bytes_max + 1, 'x')));
}

TEST(HttpAnswer, is_refused_by_the_length_that_it_announces) {
    HttpAnswerReader reader(bytes_max);
    EXPECT_FALSE(reader.take("HTTP/1.1 200 OK\r\nContent-Length: 101\r\n\r\na"));
    HttpAnswerReader other(bytes_max);
    EXPECT_FALSE(other.take("HTTP/1.1 200 OK\r\nContent-Length: 4000000000000000000\r\n\r\na"));
}

TEST(HttpAnswer, is_whole_after_its_length_or_with_the_connection) {
    HttpAnswerReader reader(bytes_max);
    ASSERT_TRUE(reader.take("HTTP/1.1 404 Not Found\r\nContent-Length: 3\r\nScrimplb-State: de"));
    EXPECT_FALSE(reader.has_head());
    ASSERT_TRUE(reader.take("graded\r\n\r\nab"));
    EXPECT_EQ(reader.status(), 404);
    EXPECT_EQ(reader.header("scrimplb-state"), "degraded");
    EXPECT_FALSE(reader.is_whole());
    ASSERT_TRUE(reader.take("c and what nobody asked for"));
    EXPECT_TRUE(reader.is_whole());
    EXPECT_EQ(reader.body(), "abc");

    HttpAnswerReader cut(bytes_max);
    ASSERT_TRUE(cut.take("HTTP/1.1 200 OK\r\nContent-Length: 3\r\n\r\nab"));
    EXPECT_FALSE(cut.end());
    HttpAnswerReader open(bytes_max);
    ASSERT_TRUE(open.take("HTTP/1.1 200 OK\r\n\r\nab"));
    EXPECT_TRUE(open.end());
    EXPECT_TRUE(open.is_whole());
}

}  // namespace
}  // namespace scrimp::runtime

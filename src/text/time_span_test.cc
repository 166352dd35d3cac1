#include "text/time_span.h"

#include <gtest/gtest.h>

namespace scrimp {
namespace {

TEST(TimeSpan, accepts_days) {
    for (const char* typed :
         {"36h", "1.5d", "1d12h", "1D 12H", "1 day 720m", "1.5 days", "36 hours", "36\u00a0h"})
        EXPECT_EQ(parse_time_span(typed).value(), std::chrono::hours{36}) << typed;
    for (const char* typed : {"", "d", "-1d", "-2h", "7", "99999999d", "1dx"})
        EXPECT_FALSE(parse_time_span(typed)) << typed;
}

}  // namespace
}  // namespace scrimp

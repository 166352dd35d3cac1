#include "text/dates.h"

#include <gtest/gtest.h>

namespace scrimp {
namespace {

TEST(Dates, writes_times_as_people_read_them) {
    constexpr std::int64_t now = 1'795'457'551;
    EXPECT_EQ(rfc3339(now), "2026-11-23T18:12:31Z");
    EXPECT_EQ(rfc3339(0), "1970-01-01T00:00:00Z");
    EXPECT_EQ(rfc3339(-1), "1970-01-01T00:00:00Z");
    EXPECT_EQ(rfc3339(std::int64_t{1} << 60), "9999-12-31T23:59:59Z");
    EXPECT_EQ(http_date(now), "Mon, 23 Nov 2026 18:12:31 GMT");
}

}  // namespace
}  // namespace scrimp

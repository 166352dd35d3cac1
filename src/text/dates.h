// Points in time in the formats of the RFCs, always in UTC.
#pragma once

#include <cstdint>
#include <string>

namespace scrimp {

/// Seconds since 1970 as "2026-11-23T18:12:31Z" (RFC 3339), for the years 1970 to 9999.
[[nodiscard]] std::string rfc3339(std::int64_t unix_seconds);

/// "Mon, 23 Nov 2026 18:12:31 GMT": for the Date header (RFC 9110, 5.6.7).
[[nodiscard]] std::string http_date(std::int64_t unix_seconds);

}  // namespace scrimp

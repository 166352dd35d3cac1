#include "text/dates.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdio>
#include <string_view>

namespace scrimp {
namespace {

std::chrono::sys_seconds moment_of(std::int64_t unix_seconds) {
    constexpr std::int64_t last = 253402300799;  // The last second of the year 9999.
    return std::chrono::sys_seconds{
        std::chrono::seconds{std::clamp(unix_seconds, std::int64_t{0}, last)}};
}

}  // namespace

std::string rfc3339(std::int64_t unix_seconds) {
    using namespace std::chrono;
    const sys_seconds moment = moment_of(unix_seconds);
    const sys_days day = floor<days>(moment);
    const year_month_day date{day};
    const hh_mm_ss clock{moment - day};
    // "2026-11-23T18:12:31Z". The buffer is larger, since the compiler assumes any value of each
    // number.
    std::array<char, 80> text{};
    const int length = std::snprintf(
        text.data(), text.size(), "%04d-%02u-%02uT%02d:%02d:%02dZ", int{date.year()},
        unsigned{date.month()}, unsigned{date.day()}, static_cast<int>(clock.hours().count()),
        static_cast<int>(clock.minutes().count()), static_cast<int>(clock.seconds().count()));
    return {text.data(), static_cast<std::size_t>(length)};
}

std::string http_date(std::int64_t unix_seconds) {
    using namespace std::chrono;
    constexpr std::string_view weekdays = "SunMonTueWedThuFriSat";
    constexpr std::string_view months = "JanFebMarAprMayJunJulAugSepOctNovDec";
    const sys_days day = floor<days>(moment_of(unix_seconds));
    const year_month_day date{day};
    const std::string text = rfc3339(unix_seconds);  // "2026-11-23T18:12:31Z"
    return std::string(weekdays.substr(std::size_t{3} * weekday{day}.c_encoding(), 3)) + ", " +
           text.substr(8, 2) + " " +
           std::string(months.substr(std::size_t{3} * (unsigned{date.month()} - 1), 3)) + " " +
           text.substr(0, 4) + " " + text.substr(11, 8) + " GMT";
}

}  // namespace scrimp

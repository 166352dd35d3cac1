#include "text/time_span.h"

#include <algorithm>
#include <array>
#include <ctime>
#include <optional>
#include <string>

#include <fmt/format.h>

#include "base/ascii.h"
#include "base/strings.h"
#include "text/canonical.h"
#include "text/dates.h"
#include "text/duration.h"

namespace scrimp {
namespace {

/// Smaller numbers are from before 2001, and are more likely a duration without its unit.
constexpr std::int64_t typed_unix_time_min = 1'000'000'000;

/// The forms of RFC 3339 and of nginx's error log, and shorter ones.
constexpr auto timestamp_formats =
    std::to_array({"%Y-%m-%dT%H:%M:%S", "%Y-%m-%d %H:%M:%S", "%Y/%m/%d %H:%M:%S", "%Y-%m-%dT%H:%M",
                   "%Y-%m-%d %H:%M", "%Y-%m-%d", "%Y/%m/%d"});

std::string without_fraction(std::string text) {
    const std::size_t point = std::min(text.find('.'), text.size());
    return text.erase(point, text.find_first_not_of("0123456789", point + 1) - point);
}

/// Reads what follows a timestamp: nothing for local time, or an offset such as "Z" or "+01:00".
std::optional<std::int64_t> unix_time_in_zone(std::tm time, const char* zone) {
    const std::chrono::year_month_day date{
        std::chrono::year(time.tm_year + 1900),
        std::chrono::month(static_cast<unsigned>(time.tm_mon) + 1),
        std::chrono::day(static_cast<unsigned>(time.tm_mday))};
    if (!date.ok() || date.year() < std::chrono::year(1970)) return std::nullopt;
    time.tm_isdst = -1;
    if (*zone == '\0') return std::mktime(&time);
    std::tm offset{};
    const char* const end = trimmed(zone) == "UTC" ? "" : ::strptime(zone, "%z", &offset);
    if (end == nullptr || *end != '\0') return std::nullopt;
    return ::timegm(&time) - offset.tm_gmtoff;
}

std::optional<std::int64_t> parse_timestamp(std::string_view typed) {
    const std::string text = without_fraction(canonical::plain_text(typed));
    if (const auto number = ascii::parse_integer<std::int64_t>(text); number >= typed_unix_time_min)
        return number;
    for (const char* const format : timestamp_formats) {
        std::tm time{};
        if (const char* const zone = ::strptime(text.c_str(), format, &time))
            return unix_time_in_zone(time, zone);
    }
    return std::nullopt;
}

}  // namespace

Result<void> check_time_unit(std::string_view typed) {
    const std::string text = canonical::plain_text(typed);
    const std::string_view number = trimmed(std::string_view(text).substr(0, text.size() - 1));
    if (!text.ends_with('M') || number.empty() ||
        number.find_first_not_of("0123456789.,") != std::string_view::npos)
        return {};
    return fail(
        fmt::format("'{0}M' is ambiguous; write {0}m for minutes, or {0}mo for months", number));
}

Result<Duration> parse_time_span(std::string_view typed) {
    constexpr std::chrono::days span_max{36'500};
    return check_time_unit(typed)
        .and_then([typed] { return canonical::duration(std::string(typed)); })
        .and_then(read_text)
        .and_then(parse_duration)
        .and_then([span_max](Duration span) -> Result<Duration> {
            if (span >= Duration::zero() && span <= span_max) return span;
            return fail("must be a time such as 10m, 2h or 7d");
        });
}

Result<std::int64_t> parse_since(std::string_view typed, std::int64_t unix_now) {
    if (const Result<void> unit = check_time_unit(typed); !unit)
        return tl::unexpected(unit.error());
    if (typed.ends_with(" ago")) typed = typed.substr(0, typed.rfind(' '));
    if (const Result<Duration> span = parse_time_span(typed))
        return std::max<std::int64_t>(unix_now - (*span / std::chrono::seconds{1}), 0);
    const std::optional<std::int64_t> time = parse_timestamp(typed);
    if (!time) return fail("must be a time such as 10m, 7d, 2027-01-31 or 2027-01-31T18:00:00Z");
    if (*time > unix_now) return fail(rfc3339(*time) + " is in the future");
    return *time;
}

}  // namespace scrimp

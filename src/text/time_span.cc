#include "text/time_span.h"

#include <string>

#include "text/canonical.h"
#include "text/duration.h"

namespace scrimp {

Result<Duration> parse_time_span(std::string_view typed) {
    constexpr std::chrono::days span_max{36'500};
    Result<Duration> span = canonical::duration(std::string(typed)).and_then([](const Json& text) {
        return parse_duration(text.get<std::string>());
    });
    if (!span || *span < Duration::zero() || *span > span_max)
        return fail("must be a time such as 10m, 2h or 7d");
    return span;
}

}  // namespace scrimp

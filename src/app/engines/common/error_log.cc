#include "app/engines/common/error_log.h"

#include <algorithm>
#include <map>

#include "runtime/host/log_file.h"

namespace scrimp::app {

void take_causes(const std::string& error_log, ReadErrorLine read,
                 std::span<admin::LoggedRequest* const> failed) {
    constexpr std::int64_t searched_bytes_max = 8 << 20;
    // An error log may have whole seconds.
    const auto first_second = [](const admin::LoggedRequest* each) {
        return (each->at_ms - each->duration_ms) / 1000;
    };
    if (failed.empty()) return;
    const std::int64_t earliest = first_second(std::ranges::min(failed, {}, first_second));
    std::multimap<std::string_view, admin::LoggedRequest*> by_uri;
    for (admin::LoggedRequest* const each : failed) by_uri.emplace(each->uri, each);
    (void)runtime::read_log_backwards(
        error_log, "", searched_bytes_max, [&](std::string_view line) {
            const auto error = read(line);
            if (!error) return true;
            const std::int64_t second = error->at_ms / 1000;
            for (auto [at, end] = by_uri.equal_range(error->uri); at != end; ++at) {
                admin::LoggedRequest& request = *at->second;
                const bool was_running =
                    second >= first_second(&request) && second <= request.at_ms / 1000;
                if (was_running && request.visitor == error->visitor && request.host == error->host)
                    request.cause = error->cause;
            }
            return second + 1 >= earliest;
        });
}

}  // namespace scrimp::app

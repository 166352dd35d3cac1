#include "app/balancer/request_log.h"

#include <utility>

#include "runtime/host/log.h"

namespace scrimp::app {

constexpr Duration between_log_checks = std::chrono::seconds{10};
/// Shorter than the time for which the command line waits.
constexpr Duration log_search_longest = std::chrono::seconds{6};

RequestLog::RequestLog(boost::asio::io_context& loop, const Config& config)
    : files_(config),
      is_on_(!config.load_balancer_config.render.access_log_path.empty()),
      thread_(loop, "the proxy's log", "requests are not shown"),
      timer_(loop, [this](Instant) { rotate(); }) {
    if (files_.rotates_logs()) timer_.arm(runtime::now());
}

void RequestLog::read(const admin::RequestQuery& query,
                      const std::function<void(const admin::RequestList&)>& done) {
    if (!is_on_) return done(files_.requests(query));
    thread_.run(
        [files = files_, query] { return Result<admin::RequestList>(files.requests(query)); },
        [done](const Result<admin::RequestList>& list) {
            done(list ? *list : admin::RequestList{.fault = list.error().message});
        },
        log_search_longest);
}

void RequestLog::rotate() {
    thread_.run(
        [files = files_] { return files.rotate_logs(); },
        [this](const Result<void>& rotated) {
            if (!std::exchange(has_failed_, !rotated) && !rotated)
                runtime::log_warning("cannot rotate the proxy's logs: " + rotated.error().message);
            timer_.arm(runtime::now() + between_log_checks);
        });
}

}  // namespace scrimp::app

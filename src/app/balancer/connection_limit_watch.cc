#include "app/balancer/connection_limit_watch.h"

#include "problems/node_kinds.h"

#include <utility>

#include "runtime/host/log.h"

namespace scrimp::app {

constexpr Duration limit_check_interval = std::chrono::seconds{10};

ConnectionLimitWatch::ConnectionLimitWatch(boost::asio::io_context& loop,
                                           runtime::FileThread& thread, ProxyFiles files)
    : thread_(thread), files_(std::move(files)), timer_(loop, [this](Instant) { check(); }) {
    if (files_.has_main_file()) timer_.arm(runtime::now());
}

void ConnectionLimitWatch::check() {
    thread_.run(
        [files = files_] {
            return Result<Limits>(Limits{files.low_limit(), files.reached_limit()});
        },
        [this](const Result<Limits>& found) {
            const Limits before = std::exchange(limits_, found.value_or(limits_));
            if (limits_.reached && !before.reached) runtime::log_warning(limits_.reached->text());
            timer_.arm(runtime::now() + limit_check_interval);
        });
}

std::optional<Problem> ConnectionLimitWatch::reached_by_proxy() const {
    const std::optional<Problem>& reached = limits().reached;
    return reached && reached->kind != &problems::site_overloaded ? reached : std::nullopt;
}

std::vector<Problem> ConnectionLimitWatch::problems() const {
    const auto& [low, reached] = limits();
    const std::optional<Problem>& shown = reached ? reached : low;
    if (!shown || reached_by_proxy()) return {};
    return {*shown};
}

}  // namespace scrimp::app

#include "app/balancer/stopped_proxy_check.h"

#include <unistd.h>

#include "runtime/host/scoped_user.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

constexpr Duration stopped_check_interval = std::chrono::seconds{10};
constexpr std::size_t stopped_check_bytes_max = 300;

}  // namespace

StoppedProxyCheck::StoppedProxyCheck(boost::asio::io_context& loop,
                                     const proxy::RolloutConfig& rollout)
    : loop_(loop),
      last_good_(proxy::last_good_path(rollout.target_path)),
      spec_{
          .argv = proxy::fill_placeholders(rollout.check_command, last_good_, rollout.target_path),
          .timeout = rollout.check_timeout},
      timer_(loop, [this](Instant) { run(); }) {}

void StoppedProxyCheck::set_silent(bool is_silent) {
    command_.reset();
    error_.clear();
    timer_.arm(is_silent && !spec_.argv.empty() ? runtime::now() : never);
}

void StoppedProxyCheck::run() {
    if (!runtime::may_access(last_good_, R_OK)) return;
    command_.emplace(loop_, spec_, [this](const auto& end) {
        const bool is_rejected =
            end && end->fate == runtime::CommandEnd::Fate::Exited && !end->succeeded();
        error_ = is_rejected ? one_line(end->output, stopped_check_bytes_max) : "";
        timer_.arm(runtime::now() + stopped_check_interval);
    });
}

}  // namespace scrimp::app

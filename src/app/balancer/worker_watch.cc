#include "app/balancer/worker_watch.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "app/balancer/rollout_setup.h"
#include "app/engines/engines.h"
#include "proxy/rollout/old_workers.h"
#include "runtime/host/log.h"

namespace scrimp::app {
namespace {

constexpr Duration worker_look_interval = std::chrono::seconds{5};
/// The pause between two counts is a tenth of the time since the reload, up to this limit.
constexpr Duration worker_count_pause_max = std::chrono::minutes{1};
constexpr Duration worker_warning_interval = std::chrono::hours{1};

}  // namespace

WorkerWatch::WorkerWatch(boost::asio::io_context& loop, runtime::FileThread& files,
                         const Config& config, std::function<void(bool)> handover_found)
    : files_(files),
      engine_(generator_of(config).counts_old_workers &&
                      !config.load_balancer_config.generator_target.empty()
                  ? engine_of(config)
                  : nullptr),
      paths_(engine_ == nullptr ? CheckRequest() : engine_->paths(config)),
      port_(config.load_balancer_config.render.http_port),
      proxy_(config),
      handover_found_(std::move(handover_found)),
      reloaded_at_(runtime::now()),
      timer_(loop, [this](Instant now) { look(now); }) {
    if (engine_ != nullptr) timer_.arm(reloaded_at_ + worker_look_interval);
}

void WorkerWatch::look(Instant now) {
    const auto search = [engine = engine_, paths = paths_, port = port_, known = found_.current,
                         is_due = now >= count_at_]() -> Result<std::optional<Found>> {
        const CurrentWorker current = engine->current_worker(known);
        if (current.id == known.id && !is_due) return std::nullopt;
        Found found{current, engine->count_old_workers(port)};
        // Ordinary requests may still be running at the first look after a reload.
        if (current.id == known.id)
            found.warning = engine->find_ending_connections(paths, port).value_or(Problem{});
        return found;
    };
    files_.run(search, [this](const Result<std::optional<Found>>& found) {
        timer_.arm(runtime::now() + worker_look_interval);
        if (found && *found) take(**found);
    });
}

void WorkerWatch::take(Found found) {
    const Instant now = runtime::now();
    const bool is_reloaded = found.current.id != found_.current.id;
    if (is_reloaded && found.old_workers.workers > 0) found.warning = found_.warning;
    found_ = std::move(found);
    if (is_reloaded) reloaded_at_ = now;
    if (is_reloaded && found_.current.id != 0) handover_found_(found_.current.has_handover);
    const proxy::OldWorkers& old = found_.old_workers;
    count_at_ = old.workers + old.overdue_workers == 0
                    ? never
                    : now + std::min((now - reloaded_at_) / 10, worker_count_pause_max);
    if (proxy::rollout::must_end_overdue(old)) end_overdue_workers();
    if (!found_.warning || now < warned_until_) return;
    warned_until_ = now + worker_warning_interval;
    runtime::log_info(found_.warning.text());  // Status has it already, beside the latest warnings.
}

void WorkerWatch::end_overdue_workers() {
    const auto log = [this](const Result<void>& ended) {
        const bool had_failed = std::exchange(has_failed_to_end_, !ended);
        if (ended) {
            runtime::log_info(
                "ended the proxy's oldest workers to free memory, which closed connections from "
                "over four hours ago");
        } else if (!had_failed) {
            runtime::log_warning(ended.error().message);
        }
    };
    files_.run([proxy = proxy_] { return proxy.reclaim_memory(Reclaim::Overdue); }, log);
}

}  // namespace scrimp::app

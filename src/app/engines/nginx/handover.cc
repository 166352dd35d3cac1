#include "app/engines/nginx/handover.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "base/lines.h"
#include "proxy/nginx/tls.h"

namespace scrimp::app {
namespace {

/// A worker that is still current this long after a reload was not replaced by it.
constexpr Duration quit_signal_timeout = std::chrono::seconds{10};

/// Without the module, an unused connection has 60 s for its handshake or its headers.
std::string late_request_limit(std::uint32_t version) {
    const bool is_limited = version == 0 || version >= proxy::nginx_limiting_lifetime;
    return is_limited ? "for up to 85 seconds" : "until worker_shutdown_timeout ends them";
}

}  // namespace

std::optional<WorkerStage> parse_worker_title(std::string_view title) {
    using enum WorkerStage;
    if (!skip(title, "nginx: worker process")) return std::nullopt;
    if (!skip(title, " is shutting down"))
        return title.starts_with(" (handover)") ? CurrentWithModule : Current;
    for (const auto& [word, stage] :
         {std::pair(" (leaving)", Leaving), {" (done)", Done}, {" (overdue)", Overdue}}) {
        if (title.starts_with(word)) return stage;
    }
    return Exiting;
}

CurrentWorker choose_current(std::span<const NginxWorker> workers) {
    for (const WorkerStage stage : {WorkerStage::Current, WorkerStage::CurrentWithModule}) {
        const auto found = std::ranges::find(workers, stage, &NginxWorker::stage);
        if (found != workers.end()) return {found->id, stage == WorkerStage::CurrentWithModule};
    }
    return {};
}

ReplacedWorkers judge_replaced(std::span<const NginxWorker> workers, std::uint64_t started_by,
                               Duration since_reload, std::uint32_t version) {
    const auto has_successor = [&](const NginxWorker& worker) {
        return std::ranges::any_of(workers, [&](const NginxWorker& each) {
            return each.master == worker.master && each.started_at > started_by;
        });
    };
    ReplacedWorkers replaced;
    for (const NginxWorker& worker : workers) {
        if (worker.started_at > started_by) continue;
        if (!worker.is_old()) {
            replaced.take_requests |= since_reload < quit_signal_timeout && has_successor(worker);
        } else if (worker.stage == WorkerStage::Exiting) {
            replaced.take_requests |=
                version >= proxy::nginx_keeping_idle &&
                since_reload < proxy::old_workers_accept + proxy::handover_time;
            replaced.late_requests = late_request_limit(version);
        } else {
            replaced.take_requests |= worker.stage == WorkerStage::Leaving;
        }
    }
    return replaced;
}

}  // namespace scrimp::app

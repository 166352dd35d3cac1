#include "app/api/routes.h"

#include <sys/resource.h>
#include <unistd.h>

#include <cstdint>
#include <filesystem>
#include <fstream>
#include <memory>
#include <system_error>
#include <utility>

#include "admin/views/metrics.h"

namespace scrimp::app {
namespace {

admin::BalancerCounts counts_of(const ProxyDriver& driver, const Publisher* publisher) {
    const proxy::RolloutView rollout = driver.rollout();
    admin::BalancerCounts counts{.rollouts = rollout.ended,
                                 .patches = rollout.patches,
                                 .rolled_out_at = driver.rolled_out_at()};
    if (publisher != nullptr) counts.published_at = publisher->published_at();
    return counts;
}

std::int64_t microseconds_of(const timeval& time) {
    return std::int64_t{time.tv_sec} * 1'000'000 + time.tv_usec;
}

/// The second number in /proc/self/statm is the resident size in pages (proc(5)).
std::uint64_t resident_bytes() {
    std::uint64_t whole = 0;
    std::uint64_t resident = 0;
    std::ifstream("/proc/self/statm") >> whole >> resident;
    return resident * static_cast<std::uint64_t>(::sysconf(_SC_PAGESIZE));
}

/// Does not count the descriptor that reads the directory.
std::size_t open_files() {
    std::error_code error;
    std::size_t count = 0;
    for (std::filesystem::directory_iterator at("/proc/self/fd", error), end; !error && at != end;
         at.increment(error)) {
        ++count;
    }
    return count > 0 ? count - 1 : 0;
}

}  // namespace

void add_metrics_page(HttpRouter& router, AdminSources sources) {
    const auto views = std::make_shared<NodeViews>(sources);
    router.get("/metrics", [&router, views, sources = std::move(sources)](const admin::Request&) {
        admin::RoutesView routes = views->routes();
        admin::MetricsView view{.status = views->status(routes),
                                .members = views->members(),
                                .process = process_usage(),
                                .events = sources.events.counts(),
                                .answers = router.answers()};
        if (const ClusterSession* const session = sources.session()) {
            view.gossip = session->gossip_stats();
            view.missing_lists = session->missing_lists();
        }
        if (sources.backend != nullptr) view.checks = sources.backend->check_counts();
        if (sources.balancer != nullptr) {
            view.routes = std::move(routes);
            view.balancer = counts_of(sources.balancer->proxy(), sources.publisher);
            view.balancer->lost_log_lines = sources.balancer->log_relay().lost_lines();
        }
        return admin::Response{.content_type = std::string(admin::exposition_type),
                               .body = admin::metrics_text(view)};
    });
}

admin::ProcessUsage process_usage() {
    admin::ProcessUsage usage{.resident_bytes = resident_bytes(), .open_files = open_files()};
    rusage times{};
    if (::getrusage(RUSAGE_SELF, &times) == 0) {
        usage.cpu_seconds =
            static_cast<double>(microseconds_of(times.ru_utime) + microseconds_of(times.ru_stime)) /
            1e6;
    }
    rlimit limit{};
    if (::getrlimit(RLIMIT_NOFILE, &limit) == 0) usage.open_files_max = limit.rlim_cur;
    return usage;
}

}  // namespace scrimp::app

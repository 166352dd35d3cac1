#include "app/balancer/request_counter.h"

#include <optional>

#include "runtime/host/process_sockets.h"
#include "runtime/loop/timer.h"

namespace scrimp::app {
namespace {

/// Each target costs one walk through the kernel's table. With more targets, one further walk
/// finds those that have no connections.
constexpr std::size_t targets_walked_max = 16;
constexpr Duration mark_reading_pause = std::chrono::seconds{1};

/// The node's own health checks and probes are not visitors' requests.
std::set<std::uint32_t> sockets_of_this_node() {
    std::set<std::uint32_t> inodes;
    if (const auto sockets = runtime::sockets_of_process("/proc/self")) {
        for (const auto& [inode, held] : *sockets) inodes.insert(inode);
    }
    return inodes;
}

}  // namespace

void RequestCounter::count(Instant now, std::int64_t ticket, service::RotationReport& report) {
    std::erase_if(watched_, [now](const auto& each) {
        return each.second.asked_at + service::turn_lease <= now;
    });
    std::size_t targets = 0;
    for (const service::ApplicationReport& each : report.applications)
        targets += each.targets.size();
    if (targets == 0) return;
    std::optional<std::set<std::uint16_t>> ports;
    if (targets > targets_walked_max) {
        if (auto found = runtime::connected_ports()) ports = *std::move(found);
    }
    const std::set<std::uint32_t> own_sockets = sockets_of_this_node();
    for (service::ApplicationReport& application : report.applications) {
        for (const service::DrainedTarget& target : application.targets) {
            const auto endpoint = parse_endpoint(target.address);
            if (ports && endpoint && !ports->contains(endpoint->port)) continue;
            const auto counts = count_target(now, {ticket, target.address}, target, own_sockets);
            if (!counts) {
                report.count_error = counts.error().message;
                continue;
            }
            application.connections += counts->running + counts->undecided + counts->streams;
            application.undecided += counts->undecided;
            application.long_lived += counts->streams;
        }
    }
}

Result<RequestCounts> RequestCounter::count_target(Instant now, const Key& key,
                                                   const service::DrainedTarget& target,
                                                   const std::set<std::uint32_t>& own_sockets) {
    auto connections = runtime::list_connections_to(target.address);
    if (!connections) return tl::unexpected(connections.error());
    std::erase_if(*connections, [&](const auto& each) { return own_sockets.contains(each.inode); });
    Watched& watched = watched_.try_emplace(key, Watched{{now, target, has_marks_}}).first->second;
    watched.asked_at = now;
    const RequestCounts counts = watched.watch.count(now, *connections);
    if (has_marks_ && target.address.starts_with('/') && counts.running > 0 &&
        watched.read_marks_at <= now) {
        watched.read_marks_at = never;
        read_marks(key);
    }
    return counts;
}

void RequestCounter::read_marks(const Key& key) {
    const std::uint64_t now = milliseconds_since_boot();
    sweep_({.target = {key.second}, .started_by = now, .locked_at = now, .is_dry_run = true},
           [this, key](const Result<SweepResult>& result) {
               const auto found = watched_.find(key);
               if (found == watched_.end()) return;
               found->second.read_marks_at = runtime::now() + mark_reading_pause;
               if (!result) return;
               for (const std::uint32_t inode : result->long_lived)
                   found->second.watch.handle_mark(inode);
           });
}

}  // namespace scrimp::app

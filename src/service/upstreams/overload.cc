#include "service/upstreams/overload.h"

#include <algorithm>

namespace scrimp::service {
namespace {

/// With the default timeout, a backend that hangs has been silent for longer than this by the time
/// its checks fail. It is therefore removed without delay.
constexpr Duration recent_response = std::chrono::seconds{2};
/// A backend that has responded after its checks failed may pause for this long.
constexpr Duration slow_response = std::chrono::seconds{5};
/// HAProxy reports its counters every five seconds, and a busy nginx only a sample of its requests.
constexpr Duration sparse_reports = std::chrono::seconds{4};
constexpr std::size_t overload_probes_max = 16;

}  // namespace

bool has_timed_out(const Condition& announced) {
    return announced.state == Availability::Unhealthy &&
           announced.reason.starts_with(reason::timeout);
}

bool SlowUpstreams::handle_response(Instant now, const InstanceKey& instance, bool is_sparse) {
    const auto known = timed_out_.find(instance);
    const Duration pause = known == timed_out_.end() ? recent_response : slow_response;
    Instant& until = responsive_until_[instance];
    until = std::max(until, now + pause + (is_sparse ? sparse_reports : Duration()));
    return known != timed_out_.end() && !known->second;
}

void SlowUpstreams::begin_table(Instant now) {
    timed_out_.clear();
    std::erase_if(responsive_until_, [now](const auto& each) { return each.second <= now; });
}

std::vector<ProbeUpstream> overload_probes(std::span<const UpstreamStatus> statuses) {
    if (std::ranges::none_of(statuses, has_timed_out, &UpstreamStatus::condition)) return {};
    struct Counts {
        std::size_t timed_out = 0;
        std::size_t healthy = 0;
    };
    std::map<const Application*, Counts> routes;
    for (const UpstreamStatus& each : statuses) {
        if (each.routed == nullptr || each.is_reserve) continue;
        routes[each.routed].timed_out += has_timed_out(each.condition) ? 1U : 0U;
        routes[each.routed].healthy += each.condition.state == Availability::Healthy ? 1U : 0U;
    }
    std::vector<ProbeUpstream> probes;
    for (const UpstreamStatus& each : statuses) {
        const Counts& counts = routes[each.routed];
        if (!has_timed_out(each.condition) ||
            counts.timed_out <= std::max<std::size_t>(counts.healthy, 1))
            continue;
        ProbeUpstream probe = probe_of(each);
        if (!probe.path.empty() && probes.size() < overload_probes_max)
            probes.push_back(std::move(probe));
    }
    return probes;
}

std::map<Endpoint, Instant> hung_upstreams(std::span<const UpstreamStatus> statuses) {
    const auto is_hung = [](const UpstreamStatus& each) {
        return !each.in_rotation && !each.is_reserve && each.routed != nullptr &&
               has_requests(*each.routed) && each.condition.reason.starts_with(reason::timeout);
    };
    if (std::ranges::none_of(statuses, is_hung)) return {};
    std::set<const Application*> served;
    for (const UpstreamStatus& each : statuses) {
        if (each.in_rotation && each.condition.state == Availability::Healthy)
            served.insert(each.routed);
    }
    std::map<Endpoint, Instant> hung;
    for (const UpstreamStatus& each : statuses) {
        if (!is_hung(each) || !served.contains(each.routed)) continue;
        Instant& from = hung[each.endpoint];
        if (each.is_outlier) from = std::max(from, each.since + outlier_release_delay);
    }
    for (const UpstreamStatus& each : statuses) {
        if (each.in_rotation) hung.erase(each.endpoint);
    }
    return hung;
}

}  // namespace scrimp::service

#include "app/balancer/running_requests.h"

#include <utility>

#include "app/balancer/proxy_watch.h"
#include "app/balancer/registry_driver.h"
#include "proxy/generator/defaults.h"

namespace scrimp::app {
namespace {

constexpr Duration replica_scan_pause = std::chrono::seconds{5};
constexpr Duration standby_scan_pause = std::chrono::seconds{1};

}  // namespace

void BackendActivity::add(const runtime::OutgoingConnection& connection, bool is_marked) {
    const bool has_response = connection.bytes_received > 0;
    // The proxy closes an idle connection, so an older one carries a request.
    const bool is_idle = has_response && connection.since_received <= connection.since_sent &&
                         connection.since_sent < 2 * proxy::backend_idle_timeout &&
                         !connection.has_unread_data && connection.has_keepalive == false;
    is_busy_ = is_busy_ || !is_idle;
    if (is_marked && has_response && connection.has_keepalive == true) return;
    if (has_response && connection.since_received < stalled_silence) has_received_ = true;
    // A request counts in at most two scans, so that a long poll causes no series of probes.
    if (connection.since_sent >= stalled_silence &&
        connection.since_sent < stalled_silence + 2 * replica_scan_pause &&
        (!has_response || connection.since_received >= connection.since_sent))
        has_waiting_ = true;
}

RunningRequests::RunningRequests(boost::asio::io_context& loop, runtime::FileThread& thread,
                                 RegistryDriver& routes, const ProxyTraffic& traffic,
                                 bool marks_long_lived)
    : thread_(thread),
      routes_(routes),
      traffic_(traffic),
      marks_long_lived_(marks_long_lived),
      timer_(loop, [this](Instant) { scan(); }) {
    routes.add_upstreams_listener([this](const auto& statuses) { set_upstreams(statuses); });
}

void RunningRequests::set_upstreams(std::span<const service::UpstreamStatus> statuses) {
    std::map<const service::Application*, int> counts;
    for (const service::UpstreamStatus& each : statuses)
        counts[each.routed] += each.in_rotation ? 1 : 0;
    replicas_.clear();
    for (const service::UpstreamStatus& each : statuses) {
        if (each.in_rotation && each.routed != nullptr && counts[each.routed] > 1 &&
            !service::probe_of(each).path.empty())
            replicas_.emplace(each.routed->name.folded(), each.endpoint);
    }
    schedule();
}

void RunningRequests::schedule() {
    if (is_scanning_) return;
    if (!routes_.registry().facts().ledger.failovers.unproven_standbys().empty())
        return timer_.arm(scanned_at_ + standby_scan_pause);
    timer_.arm(replicas_.empty() ? never : scanned_at_ + replica_scan_pause);
}

void RunningRequests::scan() {
    Activities wanted;
    for (const auto& [application, endpoint] : replicas_) wanted[endpoint];
    for (const Endpoint& each : routes_.registry().facts().ledger.failovers.unproven_standbys())
        wanted[each];
    const bool is_marked =
        marks_long_lived_ && routes_.registry().table().routes.size() <= proxy::marked_routes_max;
    const auto read = [wanted = std::move(wanted), is_marked]() -> Result<Activities> {
        Activities activities = wanted;
        const auto add = [&](const Endpoint& peer, const runtime::OutgoingConnection& connection) {
            const auto found = activities.find(peer);
            if (found != activities.end()) found->second.add(connection, is_marked);
        };
        return runtime::visit_connections(add).map([&] { return std::move(activities); });
    };
    is_scanning_ = true;
    thread_.run(read, [this, is_marked](const Result<Activities>& activities) {
        is_scanning_ = false;
        scanned_at_ = runtime::now();
        report(activities.value_or(Activities()), is_marked);
        schedule();
    });
}

void RunningRequests::report(const Activities& activities, bool is_marked) {
    for (const service::InstanceKey& instance : replicas_) {
        const auto found = activities.find(instance.second);
        if (found != activities.end() && found->second.has_stalled())
            routes_.outliers().handle_requests(instance, {.unanswered = 1});
    }
    if (routes_.registry().facts().ledger.failovers.unproven_standbys().empty()) return;
    service::StandbyCheck check;
    // Without the mark, a busy WebSocket looks like an idle connection.
    if (const runtime::TrafficDriver* const reports = traffic_.write_reports();
        reports != nullptr && is_marked) {
        check.complete_since = reports->complete_since();
        for (const auto& [endpoint, activity] : activities) {
            if (reports->has_lines() && !activity.is_busy()) check.idle.insert(endpoint);
        }
    }
    routes_.change([&check](service::Registry* registry) {
        registry->update(runtime::now(), [&](service::RoutingFacts& facts) {
            return facts.ledger.failovers.handle_check(runtime::now(), check);
        });
    });
}

}  // namespace scrimp::app

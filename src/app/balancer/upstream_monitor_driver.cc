#include "app/balancer/upstream_monitor_driver.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "app/cluster/log_text.h"
#include "base/machine.h"
#include "runtime/host/log.h"
#include "runtime/loop/timer.h"
#include "text/text_format.h"

#include "service/routing/probe_results.h"
#include "service/upstreams/overload.h"

namespace scrimp::app {

UpstreamMonitorDriver::UpstreamMonitorDriver(boost::asio::io_context& loop,
                                             const service::UpstreamMonitorConfig& config,
                                             service::Registry& registry,
                                             runtime::LineBudget& budget,
                                             std::function<void()> told,
                                             StaleConnections::Disconnect disconnect)
    : registry_(registry),
      budget_(budget),
      told_(std::move(told)),
      monitor_(service::monitor_of(registry, config)),
      prober_(loop,
              [this](const service::ProbePort& probe, service::PortAnswer answer) {
                  monitor_.handle_probed(runtime::now(), probe, answer);
                  run_actions();
              }),
      stale_connections_(loop, std::move(disconnect),
                         [this]() -> const service::RoutingTable& { return registry_.table(); }),
      hung_(
          loop,
          [](const Endpoint& to) {
              return runtime::classify_connections(to, runtime::LongLived::IsSilent);
          },
          [this](const Endpoint& endpoint) { stale_connections_.handle_hung(endpoint); }),
      timer_(loop, [this](Instant when) {
          monitor_.handle_deadline(when);
          run_actions();
      }) {}

void UpstreamMonitorDriver::handle_event(const swim::MemberEvent& event) {
    monitor_.handle_event(runtime::now(), event);
    run_actions();
}

void UpstreamMonitorDriver::handle_doubt(const std::string& member_name) {
    monitor_.handle_doubt(runtime::now(), member_name);
    run_actions();
}

void UpstreamMonitorDriver::handle_blackout() {
    monitor_.handle_blackout(runtime::now());
    run_actions();
}

void UpstreamMonitorDriver::handle_forgotten() {
    monitor_.handle_deadline(runtime::now());
    run_actions();
}

void UpstreamMonitorDriver::set_config(const service::UpstreamMonitorConfig& config) {
    monitor_.set_config(runtime::now(), config);
    run_actions();
}

void UpstreamMonitorDriver::set_upstreams(const std::vector<service::UpstreamStatus>& statuses) {
    const auto before = std::exchange(suspects_, service::hung_upstreams(statuses));
    for (const service::UpstreamStatus& each : statuses) {
        if (each.condition.state == service::Availability::Healthy &&
            before.contains(each.endpoint))
            stale_connections_.handle_back(each.endpoint);
    }
    hung_.set_suspects(suspects_);
}

void UpstreamMonitorDriver::run_actions() {
    while (const std::optional<service::UpstreamMonitorAction> action = monitor_.poll_action()) {
        perform(*action);
    }
    timer_.arm(monitor_.next_deadline());
    told_();
}

void UpstreamMonitorDriver::perform(const service::UpstreamMonitorAction& action) {
    const Instant now = runtime::now();
    std::visit(
        Overloaded{[&](const service::ProbePort& probe) { prober_.probe(probe); },
                   [&](const service::PassEvent& forward) { handle_forward(now, forward); },
                   [&](const service::UpstreamDown& missing) { handle_missing(now, missing); },
                   [&](const service::UpstreamUp& back) { handle_back(now, back); },
                   [&](const service::GuardTurned& turned) {
                       turned.holds ? budget_.warning(
                                          "the share of backends that do not respond exceeds "
                                          "unavailable-share-max, so their routes are kept for now")
                                    : budget_.info(
                                          "enough backends respond again, so the unresponsive "
                                          "backends are removed from the routes");
                   }},
        action);
}

void UpstreamMonitorDriver::handle_forward(Instant now, const service::PassEvent& forward) {
    registry_.handle_clock(now, runtime::unix_seconds());
    registry_.handle_event(now, forward.event);
    const swim::Change change = forward.event.change;
    if (change != swim::Change::Joined && change != swim::Change::Recovered) return;
    // The member is alive again. The monitor sends no UpstreamUp for what it reported before the
    // death.
    const std::string& name = forward.event.member.profile->name;
    for (const Endpoint& endpoint : registry_.members().endpoints_of(name))
        stale_connections_.handle_back(endpoint);
}

void UpstreamMonitorDriver::handle_missing(Instant now, const service::UpstreamDown& missing) {
    note_probe(registry_, now, missing);
    report(missing);
    // A host that refuses connections closes its open connections itself.
    const bool is_silent = !missing.reason.empty() && missing.reason != service::reason::refused;
    if (is_silent && missing.stays.empty()) {
        stale_connections_.handle_silent(missing.endpoint, registry_.table().revision);
    } else if (is_silent) {
        stale_connections_.handle_kept(missing.endpoint);
    } else {
        stale_connections_.handle_back(missing.endpoint);
    }
}

void UpstreamMonitorDriver::handle_back(Instant now, const service::UpstreamUp& back) {
    note_probe(registry_, now, back);
    stale_connections_.handle_back(back.endpoint);
    budget_.info(upstream_name(back.member_name, back.endpoint) + " responds again");
}

std::string UpstreamMonitorDriver::upstream_name(const std::string& member,
                                                 const Endpoint& endpoint) const {
    const std::span<const service::Application> applications =
        registry_.members().applications_of(member);
    const auto found =
        std::ranges::find(applications, endpoint.port, &service::Application::application_port);
    if (found == applications.end()) return shown(member) + " at " + endpoint.text();
    return found->name.text() + " on " + shown(member);
}

void UpstreamMonitorDriver::report(const service::UpstreamDown& missing) {
    std::string line = upstream_name(missing.member_name, missing.endpoint);
    if (missing.reason == service::reason::node_missing) {
        line += " still responds but has no running Scrimp LB node";
    } else if (missing.reason == service::reason::refused) {
        line += " refuses connections";
    } else if (!missing.reason.empty()) {
        line += " does not respond";
    }
    line += missing.stays.empty() ? " and receives no more requests" : " (" + missing.stays + ")";
    missing.stays.empty() ? budget_.warning(line, routine_event()) : budget_.info(line);
}

}  // namespace scrimp::app

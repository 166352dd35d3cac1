#include "sim/simulated_monitor.h"

#include <variant>

#include "base/machine.h"
#include "service/routing/probe_results.h"

namespace scrimp::sim {
namespace {

// As runtime::PortProber: three tries, a little apart, and the first that is answered counts.
constexpr int tries = 3;
constexpr Duration between_tries = std::chrono::milliseconds{100};
constexpr Duration knock_patience = std::chrono::milliseconds{400};

}  // namespace

void SimulatedMonitor::handle_event(Instant now, const swim::MemberEvent& event) {
    monitor_.handle_event(now, event);
    run_actions(now);
}

void SimulatedMonitor::handle_doubt(Instant now, const std::string& member_name) {
    monitor_.handle_doubt(now, member_name);
    run_actions(now);
}

void SimulatedMonitor::handle_deadline(Instant now) {
    while (const auto probe = answers_.pop(now)) {
        monitor_.handle_probed(now, probe->asked, probe->answer);
        run_actions(now);
    }
    if (monitor_.next_deadline() <= now) monitor_.handle_deadline(now);
    run_actions(now);
}

Instant SimulatedMonitor::next_deadline() const {
    return std::min(answers_.next(), monitor_.next_deadline());
}

void SimulatedMonitor::run_actions(Instant now) {
    while (const auto action = monitor_.poll_action()) {
        std::visit(
            Overloaded{
                [&](const service::ProbePort& asked) { probe(now, asked); },
                [&](const service::PassEvent& forward) {
                    registry_.handle_event(now, forward.event);
                },
                [&](const service::UpstreamDown& missing) { note_probe(registry_, now, missing); },
                [&](const service::UpstreamUp& back) { note_probe(registry_, now, back); },
                [](const service::GuardTurned&) {}},
            *action);
    }
}

void SimulatedMonitor::probe(Instant now, const service::ProbePort& asked) {
    for (int i = 0; i < tries; ++i) {
        const Duration waited = between_tries * i;
        const auto knock = world_.network.knock(self_, asked.endpoint);
        if (!knock || waited + knock->after >= knock_patience) continue;
        const auto answer = knock->is_refused ? service::PortAnswer::Refused  //
                                              : service::PortAnswer::Open;
        return answers_.push(now + waited + knock->after, {asked, answer});
    }
    answers_.push(now + knock_patience, {asked, service::PortAnswer::Silent});
}

}  // namespace scrimp::sim

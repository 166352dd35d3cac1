// A simulated balancer's own eyes: a service::UpstreamMonitor between the cluster and the registry,
// wired as app::SimulatedMonitor wires it, and probes of ports that meet the network's faults. An
// application listens as long as its machine does: who kills a process here kills the application
// with it.
#pragma once

#include "service/routing/probe_results.h"
#include "service/routing/registry.h"
#include "service/upstreams/upstream_monitor.h"
#include "sim/environment.h"
#include "sim/event_queue.h"

namespace scrimp::sim {

class SimulatedMonitor {
  public:
    /// `registry` and `world` must outlive it.
    SimulatedMonitor(HostId self, service::Registry& registry, Environment& world)
        : self_(self),
          registry_(registry),
          world_(world),
          monitor_(service::monitor_of(registry)) {}

    void handle_event(Instant now, const swim::MemberEvent& event);
    void handle_doubt(Instant now, const std::string& member_name);
    void handle_deadline(Instant now);
    [[nodiscard]] Instant next_deadline() const;

  private:
    struct Probe {
        service::ProbePort asked;
        service::PortAnswer answer;
    };

    void run_actions(Instant now);
    void probe(Instant now, const service::ProbePort& probe);

    HostId self_;
    service::Registry& registry_;
    Environment& world_;
    service::UpstreamMonitor monitor_;
    EventQueue<Probe> answers_;
};

}  // namespace scrimp::sim

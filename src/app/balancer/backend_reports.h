// Answers what backends ask about themselves (service/queries/backend_report.h and
// rotation_report.h).
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "admin/judgement/facts.h"
#include "admin/judgement/unready_containers.h"
#include "app/balancer/deliveries.h"
#include "app/balancer/request_counter.h"
#include "runtime/drivers/peer_calls.h"
#include "service/queries/backend_report.h"
#include "service/queries/delivery_responder.h"
#include "service/queries/rotation_report.h"

namespace scrimp::app {

class BackendReports {
  public:
    /// The references must outlive this object. `tunnel` is the tunnel's network, if any.
    /// `holds_requests`: requests can wait for a deployment.
    BackendReports(RegistryDriver& routes, ProxyDriver& proxy, Deliveries& deliveries,
                   runtime::PeerCalls& calls, const std::optional<Network>& tunnel,
                   bool holds_requests, RequestCounter::Sweep sweep);

    void set_evidence(admin::EvidenceSource evidence) { evidence_ = std::move(evidence); }
    /// The listener is called whenever a backend asks for its report.
    void set_asked(std::function<void(const std::string& member)> listener) {
        asked_ = std::move(listener);
    }
    /// Call when the balancer's registry or rollout has changed.
    void handle_moved() { responder_.handle_table(); }

  private:
    void add_delivery(const std::string& member, const service::ReportRequest& request,
                      service::BackendReport& report);
    [[nodiscard]] service::RotationReport rotation_of(const std::string& member,
                                                      const service::RotationRequest& request);
    [[nodiscard]] service::BackendReport refusals_of(const std::string& member) const;
    void update_faults(const std::vector<service::UpstreamStatus>& statuses);

    const RegistryDriver& routes_;
    ProxyDriver& proxy_;
    Deliveries& deliveries_;
    runtime::PeerCalls& calls_;
    std::optional<Network> tunnel_;
    bool holds_requests_;
    RequestCounter requests_;
    admin::EvidenceSource evidence_ = [](const auto&) { return admin::VisitorEvidence(); };
    std::function<void(const std::string&)> asked_ = [](const auto&) {};
    service::Turns turns_;
    std::vector<admin::FaultRow> faults_;    ///< As backends were told.
    std::vector<admin::FaultRow> withheld_;  ///< Likewise.
    admin::StillServed still_served_;        ///< Likewise.
    service::DeliveryResponder responder_;
};

}  // namespace scrimp::app

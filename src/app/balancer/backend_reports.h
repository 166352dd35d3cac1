// Answers what backends ask about themselves (service/queries/rotation_report.h).
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "admin/judgement/facts.h"
#include "app/balancer/balancer.h"
#include "runtime/drivers/peer_calls.h"
#include "service/queries/backend_report.h"
#include "service/queries/rotation_report.h"

namespace scrimp::app {

/// The faults that only the balancer can know of, and applications that listen on 127.0.0.1 only.
/// The result is sorted.
[[nodiscard]] std::vector<admin::FaultRow> backend_faults(
    const Balancer& balancer, const std::vector<service::UpstreamStatus>& statuses);

class BackendReports {
  public:
    /// The arguments must outlive this object.
    BackendReports(Balancer& balancer, runtime::PeerCalls& calls);

    /// Call when the balancer's registry or rollout has changed.
    void handle_moved();

  private:
    /// An announcement that a member has asked about. Changes of other members bring later tables,
    /// for which it need not wait.
    struct Asked {
        service::ListDigest digest{};
        std::optional<std::uint64_t> first{};  ///< The first table that has it.
        bool is_stuck = false;                 ///< As the member last heard.
    };

    [[nodiscard]] std::optional<std::uint64_t> revision_with(
        const std::string& member, const service::ListDigest& digest) const;
    void add_delivery(const std::string& member, const service::ReportRequest& request,
                      service::BackendReport& report);
    void report_changed_deliveries();
    [[nodiscard]] service::RotationReport rotation_of(const std::string& member,
                                                      const service::RotationRequest& request);
    [[nodiscard]] service::BackendReport refusals_of(const std::string& member) const;
    void update_faults(const std::vector<service::UpstreamStatus>& statuses);

    Balancer& balancer_;
    runtime::PeerCalls& calls_;
    service::Turns turns_;
    std::vector<admin::FaultRow> faults_;  ///< As backends were told.
    std::map<std::string, Asked> asked_;
    std::uint64_t looked_at_ = 0;  ///< The table with which `asked_` was last compared.
    std::map<std::string, std::size_t> upstreams_;  ///< Of each member in that table.
};

}  // namespace scrimp::app

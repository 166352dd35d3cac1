// Derives the parts of a site report (site_report.h) from the upstreams that a balancer knows.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "admin/judgement/facts.h"
#include "admin/views/site_report.h"
#include "service/sites/site_records.h"
#include "service/table/guard_record.h"
#include "service/upstreams/upstream_history.h"

namespace scrimp::admin {

struct RunningProxy {
    const service::RoutingTable* table;  ///< The table that the proxy serves, or null if unknown.
    bool has_configuration;
    /// The proxy is about to load the latest table, so a site's earlier upstreams count too.
    bool is_catching_up = false;

    /// Returns true if the proxy sends the requests of the upstream's route to that upstream.
    [[nodiscard]] bool routes(const service::UpstreamStatus& status) const;
};

/// Makes the rows show which upstreams of an application receive requests in a pinned generation.
void show_pinned(const service::RecordedTargets& targets, const service::Name& application,
                 std::vector<UpstreamRow>& rows);

/// What a balancer has on the domain and port of a question.
struct SiteRoutes {
    std::vector<SiteApplication> applications{};  ///< Their certificates are not set.
    bool needs_certificate = false;               ///< Unless the port is one for plain HTTP.
    /// The upstream to which the balancer should connect for the question's `probe`, or null. A
    /// request through the proxy cannot replace that, because another backend may respond to it.
    const service::UpstreamStatus* probed = nullptr;
};

/// `statuses` must be sorted like RoutingPlan::upstreams. `member` has asked the question.
[[nodiscard]] SiteRoutes site_routes(const SiteQuestion& question, const std::string& member,
                                     std::span<const service::UpstreamStatus> statuses,
                                     std::span<const service::SiteRecord> vacant,
                                     const RunningProxy& running);

/// Returns the paths of the domain that return 503 within another site, without final slashes.
[[nodiscard]] std::vector<std::string> closed_paths(const service::RoutingTable& table,
                                                    const service::Domain& domain,
                                                    std::uint16_t port);

}  // namespace scrimp::admin

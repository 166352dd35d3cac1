// Derives the rows of `status` and `routes` from a balancer's tables.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "admin/judgement/facts.h"
#include "proxy/rollout/view.h"
#include "service/sites/site_memory.h"
#include "service/table/route_index.h"

namespace scrimp::service {
class Registry;
}

namespace scrimp::admin {

/// Returns the application as a row without upstreams.
[[nodiscard]] RouteRow route_row(const service::Application& application);
/// Returns the keys of its guards, and those of its paths as "KEY at PATH".
[[nodiscard]] std::vector<std::string> guard_names(const service::Application& application);

/// The guards that visitors meet. The proxy may lack the latest change.
class ServedGuards {
  public:
    /// `served` is null if it is unknown.
    explicit ServedGuards(const service::RoutingTable* served);

    /// If the proxy does not route the site, this returns the guards of `wanted`.
    [[nodiscard]] std::vector<std::string> of(const service::Application& wanted) const;

  private:
    std::optional<service::RouteIndex> index_;
};

/// Sets RouteRow::has_cache in all rows of the view.
void mark_cached_rows(RoutesView& view, const service::RoutingTable& served);

/// Returns the member's applications, each with the number of its backends.
[[nodiscard]] std::vector<RouteRow> served_rows(const service::Registry& registry,
                                                const std::string& member);
/// Returns one row for all sites of an application that lost the same backend.
[[nodiscard]] std::vector<VacantRow> vacant_rows(const service::Registry& registry,
                                                 const ServedGuards& served);
/// Returns the applications whose sites answer with 503. `routes` has all announced applications,
/// which explain why. `http_port` is the port that redirects to HTTPS.
[[nodiscard]] std::vector<ClosedRow> closed_rows(const service::RoutingTable& wanted,
                                                 std::span<const service::SiteRecord> vacant,
                                                 const std::vector<proxy::LeftOut>& left_out,
                                                 const std::vector<RouteRow>& routes,
                                                 std::uint16_t http_port);

}  // namespace scrimp::admin

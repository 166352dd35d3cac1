// The call that empties a site's cache on a balancer, and the result of all such calls.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "base/result.h"
#include "service/queries/delivery.h"
#include "service/table/routing_table.h"
#include "text/struct_fields.h"

namespace scrimp::service {

inline constexpr const char* purge_topic = "purge";

struct PurgeRequest {
    std::string site{};  ///< As is_called() takes it, or an address for sites_at_address().
};
void visit_fields(StructFields& json, PurgeRequest& request);

struct PurgeResponse {
    std::size_t caches = 0;  ///< The number of routes that had a cache.
    Delivery delivery{};
    std::set<std::string> sites{};  ///< The result of sites_at_address().
    bool is_forbidden = false;      ///< The site has a cache, but the caller may not announce it.
};
void visit_fields(StructFields& json, PurgeResponse& response);

/// Returns the sites that receive the requests for HOST[:PORT][/PATH], as is_called() takes them.
/// The result is empty if `subject` itself names a site or an application. A port counts only if
/// the host is served on it, because visitors may be redirected or forwarded to another one.
[[nodiscard]] std::set<std::string> sites_at_address(const RoutingTable& table,
                                                     std::string_view subject);

/// Returns true if a route of `subject` (is_called()) has a cache.
[[nodiscard]] bool has_cache_of(const RoutingTable& table, std::string_view subject);

/// The keys are the balancers' names. One that is offline or silent has no response.
using PurgeResponses = std::map<std::string, std::optional<PurgeResponse>>;

/// Returns a sentence for the operator. Fails if a balancer may still serve old copies, or if none
/// caches the site.
[[nodiscard]] Result<std::string> purge_outcome(const std::string& site,
                                                const PurgeResponses& responses);

}  // namespace scrimp::service

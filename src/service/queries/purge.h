// The call that empties a site's cache on a balancer, and the result of all such calls.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "base/result.h"
#include "service/queries/delivery.h"
#include "text/struct_fields.h"

namespace scrimp::service {

inline constexpr const char* purge_topic = "purge";
/// Balancers of a lower level have no cache, and do not respond to this call.
inline constexpr std::uint64_t cache_level = 8;

struct PurgeRequest {
    std::string site{};  ///< As is_called() takes it.
};
void visit_fields(StructFields& json, PurgeRequest& request);

struct PurgeResponse {
    std::size_t caches = 0;  ///< The number of routes that had a cache.
    Delivery delivery{};
};
void visit_fields(StructFields& json, PurgeResponse& response);

/// The keys are the balancers' names. One that is offline or silent has no response.
using PurgeResponses = std::map<std::string, std::optional<PurgeResponse>>;

/// Returns a sentence for the operator. Fails if a balancer may still serve old copies, or if none
/// caches the site.
[[nodiscard]] Result<std::string> purge_outcome(const std::string& site,
                                                const PurgeResponses& responses);

}  // namespace scrimp::service

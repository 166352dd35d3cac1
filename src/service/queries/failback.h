// The call that returns a site from its standby to its primary, and the result of all such calls.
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

inline constexpr const char* failback_topic = "failback";

struct FailbackRequest {
    std::string site{};  ///< As is_called() takes it.
};
void visit_fields(StructFields& json, FailbackRequest& request);

struct FailbackResponse {
    std::size_t applications = 0;  ///< Those of the site that have a standby.
    std::string error{};           ///< Why the site stays on its standby.
    Delivery delivery{};
};
void visit_fields(StructFields& json, FailbackResponse& response);

/// The keys are the balancers' names. One that is offline or silent has no response.
using FailbackResponses = std::map<std::string, std::optional<FailbackResponse>>;

/// Returns a sentence for the operator. Fails if a balancer may still use the standby, or if the
/// site has none.
[[nodiscard]] Result<std::string> failback_outcome(const std::string& site,
                                                   const FailbackResponses& responses);

}  // namespace scrimp::service

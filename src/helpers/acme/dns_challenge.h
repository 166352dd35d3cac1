// The TXT values of DNS-01 challenges (RFC 8555, section 8.4), in the zone of `public-dns`.
//
// Backends announce the domains, and strangers may control their CNAME records. So nothing is
// written but TXT values at `_acme-challenge` names in the zone. Other balancers order at the same
// time, so one value is added or removed, never the set.
#pragma once

#include <string>

#include "service/acme/steps.h"

namespace scrimp::helpers {

/// Where the domain's value belongs, after CNAME records. Empty if that is not in the zone.
[[nodiscard]] std::string find_challenge_name(const service::StepRequest& step);

/// The steps Publish and Withdraw.
[[nodiscard]] service::StepResult change_challenge(const service::StepRequest& step);
/// The step Await.
[[nodiscard]] service::StepResult ask_name_servers(const service::StepRequest& step);

}  // namespace scrimp::helpers

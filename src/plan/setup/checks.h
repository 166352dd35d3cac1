// Checks a plan of `scrimplb setup` against the running system, once its file has been parsed.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "admin/doctor/checks.h"
#include "admin/judgement/facts.h"
#include "base/endpoint.h"
#include "base/result.h"
#include "plan/setup/facts.h"
#include "plan/setup/options.h"
#include "plan/setup/plan.h"

namespace scrimp::plan {

struct SetupCheckFacts {
    // The values of the planned file, including defaults.
    std::string path{};
    Endpoint bind{};
    bool overrides_address = false;            ///< True with `advertise-address` or a resolver.
    std::vector<std::uint16_t> proxy_ports{};  ///< Empty on a backend.
    std::vector<std::string> guards{};         ///< As in SetupGrant.

    std::vector<admin::Listener> listeners{};
    std::vector<admin::MemberRow> members{};  ///< Empty if the node is not running.
};

/// Fails if the plan would cut other machines off, cannot work behind NAT, drops the cluster's
/// guards, or needs a port that is in use. Otherwise returns further lines for the report.
[[nodiscard]] Result<std::vector<SetupNote>> check_setup(const SetupOptions& options,
                                                         const SetupFacts& facts,
                                                         const SetupPlan& plan,
                                                         const SetupCheckFacts& system);

}  // namespace scrimp::plan

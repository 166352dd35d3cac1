// Plans `scrimplb serve`: chooses the file and the name of the application, and fits it in with the
// other applications on its domains.
#pragma once

#include <string>
#include <vector>

#include "base/result.h"
#include "plan/sites/facts.h"
#include "plan/sites/kept_guards.h"
#include "plan/sites/serve_request.h"
#include "plan/sites/site_plan.h"

namespace scrimp::plan {

/// An application that a balancer has on a domain and port.
struct RoutedApplication {
    std::string name{};
    service::Protocol protocol = service::Protocol::Http;
    std::vector<std::string> paths{};
    std::vector<std::string> machines{};  ///< Empty if the site has no backend.
    bool is_routed = true;                ///< False for a rival that waits for the site.
};

/// What one balancer has on one domain of the request, at the request's listen port.
struct DomainFacts {
    std::string domain{};
    std::string balancer{};
    bool has_tls = true;
    std::string foreign_file{};  ///< The operator's file in which the proxy serves the domain.
    std::vector<RoutedApplication> applications{};
};

struct ServeFacts {
    const MachineFacts& machine;
    std::vector<DomainFacts> domains;
    /// Set by --force, --print and --drop-guards: a file is rewritten even if it has every option.
    bool rewrites = false;
    /// The guards of the previous file are all kept if nobody can confirm that they are dropped.
    KeptGuards kept_guards = KeptGuards::None;
    bool is_for_all_backends = false;  ///< --all-backends
};

struct ServePlan : SitePlan {
    std::string name{};  ///< Of the application, whose file is the last edit.
    std::vector<service::SiteKey> new_sites{};  ///< Those that this machine does not serve yet.
};

[[nodiscard]] Result<ServePlan> plan_serve(const ServeRequest& request, const ServeFacts& facts);

}  // namespace scrimp::plan

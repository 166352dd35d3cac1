// Decides from one round of probes whether visitors get a site, and what the command reports.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "admin/views/site_report.h"
#include "base/result.h"
#include "proxy/generator/traffic.h"
#include "service/application/application.h"

namespace scrimp::plan {

/// A line of a command's output. The topic is only displayed.
struct ReportLine {
    std::string_view topic;
    std::string text;
    friend bool operator==(const ReportLine&, const ReportLine&) = default;
};

/// The facts about a site on one balancer.
struct BalancerProbe {
    admin::SiteReport report{};
    bool is_self = false;
    Endpoint address{};     ///< The address and port to which visitors connect.
    Problem unreachable{};  ///< Set if the balancer cannot connect to the application.
    Result<void> connection{};
    Result<int> status = 0;  ///< The status of a test request, or 0 if none was sent.
    std::vector<service::Domain>
        presented_names{};  ///< The certificate's names, for `tls-passthrough`.
    proxy::CacheOutcome cache = proxy::CacheOutcome::Unknown;  ///< From the test request.
};

/// What a GET shows that is sent directly to the target.
enum class TargetState : std::uint8_t { Untested, Responds, IgnoresGet };

struct SiteProbe {
    Result<void> routed{};  ///< Fails unless the application is healthy and every proxy has it.
    Problem problem{};      ///< The cause of that failure, if the node knows it.
    std::vector<BalancerProbe> balancers{};
    Result<TargetState> target = TargetState::Untested;
};

struct SiteVerdict {
    enum class Kind : std::uint8_t {
        Works,
        Unconfirmed,  ///< The site is routed, but some visitors may not get it.
        NotYet,       ///< The site does not work, and another round may succeed.
        Broken,       ///< The site will not work until an operator acts.
    };

    Kind kind = Kind::Works;
    Error error{};  ///< Set for NotYet and Broken.
    std::vector<ReportLine> findings{};
    std::vector<ReportLine> next_steps{};
};

/// Returns false if the verdict does not depend on a connection to this balancer.
[[nodiscard]] bool needs_visit(const service::Application& application,
                               const BalancerProbe& balancer);

/// Returns false if a request through the proxy would reach the application at the site's own path,
/// where it may have an effect.
[[nodiscard]] bool allows_proxy_request(const service::Application& application);

[[nodiscard]] SiteVerdict judge_site(const service::Application& application,
                                     const std::string& domain, const SiteProbe& probe);

/// Fails if a closed index file receives the requests for the application's own path.
[[nodiscard]] Result<void> check_index_open(const service::Application& application,
                                            const std::string& domain,
                                            const admin::SiteReport& report);

}  // namespace scrimp::plan

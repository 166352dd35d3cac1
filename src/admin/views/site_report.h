// What the balancers route for one domain: the call by which a node asks them, and GET /v1/site,
// which collects their answers. admin/http/openapi.json describes the members.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "admin/https/certificate_plan.h"
#include "base/result.h"
#include "service/routing/overruled.h"
#include "text/struct_fields.h"

namespace scrimp::admin {

struct SiteQuestion {
    std::string domain{};
    std::uint16_t listen_port = 0;
    std::uint16_t probe = 0;  ///< A port of the asking machine to connect to; 0: none.
    std::string digest{};     ///< Of that machine's announcement.
    bool retries = false;     ///< A missing certificate is to be ordered now.
};
void visit_fields(StructFields& json, SiteQuestion& question);

struct SiteApplication {
    std::string name{};
    std::string protocol{};
    std::vector<std::string> paths{};
    std::vector<std::string> machines{};
    bool is_routed = false;
    SiteCertificate certificate{};  ///< Its `shown` is not sent.
};

/// A login service that is not served, and one of the sites that need it.
struct MissingLogin {
    std::string service{};
    std::string site{};
};
inline constexpr std::size_t missing_logins_max = 32;

struct SiteReport {
    std::string balancer{};  ///< Added by the node that has asked.
    bool tls = true;
    bool is_current = false;
    std::vector<SiteApplication> applications{};
    std::vector<std::string> closed{};
    std::vector<service::OverruledOption> overruled{};
    Problem problem{};           ///< Why the probe has failed.
    std::string probe_reason{};  ///< The code from service::reason behind that problem.
    /// The operator's file by which the proxy serves the domain itself.
    std::string foreign_file{};
    std::vector<MissingLogin> missing_logins{};  ///< Of all domains.
};
void visit_fields(StructFields& json, SiteReport& report);

struct SiteView {
    std::vector<SiteReport> balancers{};
    std::vector<std::string> configured{};  ///< Digests of this node's applications on the domain.
    /// The lower-case names of the applications that are in maintenance on this node.
    std::vector<std::string> maintenance{};
    /// The service::instance_name() of this node's targets that have responded to a visit.
    std::vector<std::string> responding{};
    std::vector<std::string> silent{};  ///< The balancers that were asked and did not respond.

    /// Fails if a balancer is silent. Only versions that cannot be asked may lack a report.
    [[nodiscard]] Result<std::vector<SiteReport>> all_reports() const;
};
void visit_fields(StructFields& json, SiteView& view);

}  // namespace scrimp::admin

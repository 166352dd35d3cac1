// A balancer's connections to the applications of one machine: the call "connections", and
// GET /v1/connections, which collects the responses of all balancers.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "base/endpoint.h"
#include "service/members/policy.h"
#include "service/table/routing_table.h"
#include "service/upstreams/upstream_history.h"
#include "text/struct_fields.h"

namespace scrimp::plan {

/// Each address costs the balancer one walk through the kernel's table of connections.
inline constexpr std::size_t counted_endpoints_max = 32;

struct ConnectionsRequest {
    std::string application{};
    std::set<std::string> endpoints{};  ///< The balancer counts its connections to these.
    /// The balancer connects to this port at the machine's own address, unless it is 0.
    std::uint16_t probe = 0;
    /// The balancer connects to this address and port of a new `application-host` instead.
    std::string device{};
};

struct EndpointUse {
    std::string endpoint{};
    std::size_t connections = 0;
    /// The applications, of any machine, that the balancer has at this address.
    std::set<std::string> applications{};
    std::size_t long_lived = 0;  ///< Those of `connections` that will not end by themselves.
};

struct ConnectionsReport {
    std::string balancer{};
    std::string unknown{};  ///< Why there is no report, as a clause such as "it is offline".
    std::set<std::string> upstreams{};  ///< The addresses of the machine's application.
    std::vector<EndpointUse> endpoints{};
    std::string probe_failure{};
    /// The proxy still has processes from before a reload.
    bool has_old_workers = false;
};

struct ConnectionsReports {
    std::vector<ConnectionsReport> balancers{};
};

void visit_fields(StructFields& json, ConnectionsRequest& request);
void visit_fields(StructFields& json, ConnectionsReport& report);
void visit_fields(StructFields& json, ConnectionsReports& reports);

/// The report for `member`, without the counts and the probe.
[[nodiscard]] ConnectionsReport report_upstreams(std::span<const service::UpstreamStatus> statuses,
                                                 const std::string& member,
                                                 const ConnectionsRequest& request);

/// The address of the request's probe. There is none unless the balancer already uses the member's
/// own address for that application, or `policy` allows the device. A member therefore cannot make
/// it connect to any other host.
[[nodiscard]] std::optional<Endpoint> probed_endpoint(
    std::span<const service::UpstreamStatus> statuses, const std::string& member,
    const ConnectionsRequest& request, const service::RoutingPolicy& policy = {});

}  // namespace scrimp::plan

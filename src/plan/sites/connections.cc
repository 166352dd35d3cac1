#include "plan/sites/connections.h"

#include <algorithm>

#include "service/application/local.h"

namespace scrimp::plan {
namespace {

/// More names would not fit into a message.
constexpr std::size_t endpoint_users_max = 20;

bool has_upstream_port(const service::UpstreamStatus& status) {
    return service::uses_port(*status.application->options) &&
           status.endpoint.port != service::discard_port;
}

bool is_requested(const service::UpstreamStatus& status, const std::string& member,
                  const ConnectionsRequest& request) {
    return status.member_name == member && has_upstream_port(status) &&
           equal_but_for_case(status.application->name.text(), request.application);
}

}  // namespace

void visit_fields(StructFields& json, ConnectionsRequest& request) {
    json.required("application", request.application);
    json.unless_empty("endpoints", request.endpoints, {.entries = counted_endpoints_max});
    json.unless_empty("probe", request.probe);
    json.unless_empty("device", request.device);
}

static void visit_fields(StructFields& json, EndpointUse& use) {
    json.required("endpoint", use.endpoint);
    json.required("connections", use.connections);
    json.unless_empty("long_lived", use.long_lived);
    json.required("applications", use.applications, {.entries = endpoint_users_max});
}

void visit_fields(StructFields& json, ConnectionsReport& report) {
    json.required("balancer", report.balancer);
    json.unless_empty("unknown", report.unknown);
    json.required("upstreams", report.upstreams, {.entries = service::applications_max});
    json.required("endpoints", report.endpoints, {.entries = counted_endpoints_max});
    json.unless_empty("probe_failure", report.probe_failure);
    json.unless_empty("old_workers", report.has_old_workers);
}

void visit_fields(StructFields& json, ConnectionsReports& reports) {
    json.required("balancers", reports.balancers);
}

ConnectionsReport report_upstreams(std::span<const service::UpstreamStatus> statuses,
                                   const std::string& member, const ConnectionsRequest& request) {
    ConnectionsReport report;
    for (const service::UpstreamStatus& status : statuses) {
        if (is_requested(status, member, request)) report.upstreams.insert(status.endpoint.text());
    }
    for (const std::string& text : request.endpoints) {
        const Result<Endpoint> endpoint = parse_endpoint(text);
        if (!endpoint) continue;
        EndpointUse use{.endpoint = text};
        for (const service::UpstreamStatus& status : statuses) {
            if (status.endpoint != *endpoint || use.applications.size() == endpoint_users_max ||
                status.application->protocol == service::Protocol::Udp)
                continue;
            use.applications.insert(status.application->name.text());
        }
        report.endpoints.push_back(std::move(use));
    }
    return report;
}

std::optional<Endpoint> probed_endpoint(std::span<const service::UpstreamStatus> statuses,
                                        const std::string& member,
                                        const ConnectionsRequest& request,
                                        const service::RoutingPolicy& policy) {
    const Result<Endpoint> device = parse_endpoint(request.device);
    const auto found = std::ranges::find_if(statuses, [&](const service::UpstreamStatus& each) {
        return is_requested(each, member, request) && each.routed != nullptr &&
               (device || each.application->options->application_host.empty());
    });
    if (found == statuses.end()) return std::nullopt;
    if (device) {
        service::Application moved = *found->application;
        moved.options =
            service::SharedOptions(service::Options{.application_host = device->ip_text()});
        if (service::device_refusal(policy, moved, false)) return std::nullopt;
        return *device;
    }
    if (request.probe == 0) return std::nullopt;
    return Endpoint{.ip = found->endpoint.ip, .port = request.probe};
}

}  // namespace scrimp::plan

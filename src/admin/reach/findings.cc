#include "admin/reach/findings.h"

#include "base/endpoint.h"

namespace scrimp::admin {

static void visit_fields(StructFields& json, PortRules& rules) {
    json.required("port", rules.port);
    json.unless_empty("udp", rules.is_udp);
    json.unless_empty("closed", rules.closed, {FieldLimits::Text::Escaped});
    json.unless_empty("allows-private", rules.allows_private);
    json.unless_empty("uncertain", rules.is_uncertain);
}

static void visit_fields(StructFields& json, PublicPort& port) {
    std::string address = port.address.text();
    json.required("address", address);
    port.address = parse_endpoint(address).value_or(port.address);
    json.unless_empty("udp", port.is_udp);
    json.unless_empty("blocked", port.is_blocked);
}

void visit_fields(StructFields& json, FirewallRules& rules) {
    json.unless_empty("public-ports", rules.public_ports, {.entries = service::applications_max});
    json.required("ports", rules.ports, {.entries = service::applications_max});
}

static void visit_fields(StructFields& json, PortProbe& probe) {
    json.required("address", probe.address);
    json.required("port", probe.port);
    json.unless_empty("own", probe.is_own);
    json.unless_empty("connects", probe.connects);
}

void visit_fields(StructFields& json, ReachCall& call) {
    json.unless_empty("probes", call.probes, {.entries = port_probes_max});
    json.unless_empty("barriers", call.barriers, {.entries = service::applications_max});
}

static void visit_fields(StructFields& json, CheckResult& result) {
    json.required("check", result.check);
    json.check(json.named("verdict", result.verdict, Verdict::Problem));
    json.required("text", result.text, any_text);
}

void visit_fields(StructFields& json, CheckResults& results) {
    json.required("checks", results.checks);
}

bool is_private_address(const std::string& address) {
    static const std::vector<Network> networks = private_networks();
    const Result<Endpoint> ip = parse_ip(address);
    return !ip || ip->is_unspecified() || is_allowed(*ip, networks);
}

bool may_probe(const PortProbe& probe, const std::string& balancer) {
    const Result<Endpoint> ip = parse_ip(probe.address);
    // The devices in a home network have public IPv6 addresses.
    return ip && (probe.address == balancer ||
                  (probe.is_own && ip->is_ipv4() && !is_private_address(probe.address)));
}

Diagnoses diagnoses_of(const CheckResults& results) {
    Diagnoses all;
    for (const std::string_view name : {"dns", "visitor-ports", "outside"}) {
        for (const CheckResult& each : results.checks) {
            if (each.check == name && each.verdict != Verdict::Problem)
                all.push_back({name, each.verdict, each.text});
        }
    }
    return all;
}

}  // namespace scrimp::admin

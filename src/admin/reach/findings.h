// The facts from which a balancer decides whether visitors can reach its sites.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "admin/doctor/doctor.h"
#include "admin/judgement/barriers.h"
#include "base/endpoint.h"
#include "text/struct_fields.h"

namespace scrimp::admin {

/// What this machine's firewall rules say about a port. A request has only the first two members.
struct PortRules {
    std::uint16_t port = 0;
    bool is_udp = false;
    std::string
        closed{};  ///< Why the port is closed, with the command that opens it. Empty if open.
    bool allows_private = false;  ///< A rule without a port allows a private network or a VPN.
    bool is_uncertain = false;    ///< A rule without this port may allow visitors.
};
/// A public address at which an application listens. The response sets `is_blocked`.
struct PublicPort {
    Endpoint address{};
    bool is_udp = false;
    bool is_blocked = false;  ///< The firewall rejects clients that no rule names.
    friend bool operator==(const PublicPort&, const PublicPort&) = default;
};
struct FirewallRules {
    std::vector<PortRules> ports{};
    std::vector<PublicPort> public_ports{};
};
void visit_fields(StructFields& json, FirewallRules& rules);

/// A connection that a backend makes to an address of one of its sites.
struct PortProbe {
    std::string address{};
    std::uint16_t port = 0;
    bool is_own = false;             ///< The balancer has the address on an interface.
    std::optional<bool> connects{};  ///< In the response. Nothing if it was not checked.
};
inline constexpr std::size_t port_probes_max = 16;

/// A balancer's call to a backend, and the response.
struct ReachCall {
    std::vector<PortProbe> probes{};
    std::vector<Barrier> barriers{};  ///< Those of the backend's sites.
};
void visit_fields(StructFields& json, ReachCall& call);
inline constexpr const char* reach_topic = "reach";

[[nodiscard]] bool is_private_address(const std::string& address);
/// Returns true if a backend may connect there. `balancer` is the address at which it reaches the
/// caller, who must not be able to scan the backend's own network.
[[nodiscard]] bool may_probe(const PortProbe& probe, const std::string& balancer);

/// One line of GET /v1/checks.
struct CheckResult {
    std::string check{};  ///< "dns", "visitor-ports" or "outside".
    Verdict verdict = Verdict::Unknown;
    std::string text{};
};
struct CheckResults {
    std::vector<CheckResult> checks{};
};
void visit_fields(StructFields& json, CheckResults& results);
/// Leaves out the failed checks, because `doctor` lists the node's problems.
[[nodiscard]] Diagnoses diagnoses_of(const CheckResults& results);

}  // namespace scrimp::admin

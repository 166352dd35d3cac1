// The public ports through which visitors can bypass guards: the messages about them, and a
// balancer's record of what each machine has reported.
#pragma once

#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "admin/judgement/notifier.h"
#include "admin/reach/closed_ports.h"
#include "base/time.h"
#include "problems/problem.h"
#include "text/struct_fields.h"

namespace scrimp::admin {

/// A machine checks its ports at this interval, and repeats its report while a port is open.
inline constexpr Duration port_check_interval = std::chrono::seconds{10};
/// A report expires after this time. An alert ends only after this time without a report, because
/// an application that restarts closes its port briefly.
inline constexpr Duration port_report_lifetime = std::chrono::minutes{1};
/// Bounds a report. A machine with more open ports is still reported.
inline constexpr std::size_t reported_ports_max = 32;

/// `close-port` does not close this port, because the owner could lose access to the machine.
inline constexpr std::uint16_t ssh_port = 22;

/// A port at which an application accepts connections on a public address.
struct PortFinding {
    TransportPort port{};
    std::vector<std::string> domains{};
    Problem problem{};  ///< Empty if the application has no guard, or the port is safe.
};
/// GET /v1/ports, and a machine's report to the balancers.
struct PortFindings {
    std::vector<PortFinding> ports{};
};
void visit_fields(StructFields& json, PortFindings& findings);

/// Asks a balancer which of some applications it guards. The response lists those that it does.
struct GuardedApplications {
    std::vector<std::string> keys{};  ///< Each is an application's name, a space and a domain.
};
void visit_fields(StructFields& json, GuardedApplications& applications);

class OpenPortReports {
  public:
    /// Takes the open alerts of the previous run, so that their end is reported.
    void restore(Instant now, const OpenAlerts& open);
    /// Replaces the machine's previous report.
    void handle_report(Instant now, const std::string& machine, const PortFindings& report);
    /// Expires old reports. The port of a machine that is not in `living` may still be open, so its
    /// alert does not end.
    void update(Instant now, const std::set<std::string>& living);

    [[nodiscard]] std::vector<Problem> problems() const;
    [[nodiscard]] std::vector<Alert> alerts() const;

  private:
    struct Entry {
        Problem problem{};  ///< Empty unless the machine's current report lists the port.
        Instant seen_at{};
        bool has_ended = false;
    };
    /// The key is the machine and the text of the port.
    std::map<std::pair<std::string, std::string>, Entry> entries_;
};

}  // namespace scrimp::admin

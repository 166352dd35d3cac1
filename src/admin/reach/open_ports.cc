#include "admin/reach/open_ports.h"

#include <algorithm>
#include <string_view>

#include <fmt/format.h>

#include "base/lines.h"
#include "base/strings.h"
#include "problems/node_kinds.h"

namespace scrimp::admin {
namespace {

constexpr std::string_view port_alert_prefix = "open-port ";
/// An ended alert is kept for this long, so that a receiver that is down still learns of its end.
constexpr Duration ended_alert_lifetime = std::chrono::hours{24};
/// Bounds the memory that members can make a balancer use.
constexpr std::size_t port_entries_max = 4096;

}  // namespace

static void visit_fields(StructFields& json, PortFinding& finding) {
    json.required("port", finding.port.number);
    json.unless_empty("udp", finding.port.is_udp);
    json.unless_empty("domains", finding.domains);
    json.unless_empty("problem", finding.problem);
}

void visit_fields(StructFields& json, PortFindings& findings) {
    json.required("ports", findings.ports);
}

void visit_fields(StructFields& json, GuardedApplications& applications) {
    json.required("keys", applications.keys);
}

void OpenPortReports::restore(Instant now, const OpenAlerts& open) {
    for (const auto& [key, is_degraded] : open) {
        if (!key.starts_with(port_alert_prefix)) continue;
        const std::string name = key.substr(port_alert_prefix.size());
        const std::size_t space = name.find(' ');
        entries_.try_emplace({name.substr(space + 1), name.substr(0, space)},
                             Entry{.seen_at = now});
    }
}

void OpenPortReports::handle_report(Instant now, const std::string& machine,
                                    const PortFindings& report) {
    for (auto entry = entries_.lower_bound({machine, ""});
         entry != entries_.end() && entry->first.first == machine; ++entry)
        entry->second.problem = {};
    std::size_t count = 0;
    for (const PortFinding& each : report.ports) {
        if (!each.problem.is(problems::guard_bypassed) || ++count > reported_ports_max) continue;
        const std::pair key(machine, each.port.text());
        if (entries_.size() < port_entries_max || entries_.contains(key))
            entries_[key] = {each.problem, now};
    }
}

void OpenPortReports::update(Instant now, const std::set<std::string>& living) {
    for (auto& [key, entry] : entries_) {
        const bool is_living = living.contains(key.first);
        if (!is_living && !entry.has_ended) entry.seen_at = now;
        entry.has_ended = now - entry.seen_at >= port_report_lifetime;
        if (!is_living || entry.has_ended) entry.problem = {};
    }
    std::erase_if(entries_, [now](const auto& each) {
        return now - each.second.seen_at >= ended_alert_lifetime;
    });
}

std::vector<Problem> OpenPortReports::problems() const {
    std::vector<Problem> found;
    for (const auto& [key, entry] : entries_) {
        if (entry.problem) found.push_back(entry.problem);
    }
    return found;
}

std::vector<Alert> OpenPortReports::alerts() const {
    std::vector<Alert> found;
    for (const auto& [key, entry] : entries_) {
        if (!entry.problem && !entry.has_ended) continue;
        const auto& [machine, port] = key;
        found.push_back({.key = fmt::format("{}{} {}", port_alert_prefix, port, machine),
                         .is_bad = !entry.has_ended,
                         .text = entry.has_ended
                                     ? fmt::format("Port {} on {} is no longer reported as open.",
                                                   port, machine)
                                     : entry.problem.text(),
                         .code = std::string(problems::guard_bypassed.code)});
    }
    return found;
}

}  // namespace scrimp::admin

// Lists all applications, one on each line: GET /v1/applications and `scrimplb apps`. A balancer
// shows how each is served, a backend the state of its own. `scrimplb routes` lists the backends,
// `explain` gives reasons.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "admin/judgement/facts.h"
#include "admin/judgement/judgement.h"
#include "text/json_writer.h"

namespace scrimp::admin {

/// An application on a balancer.
struct RoutedApplication {
    std::string name{};
    std::uint16_t listen_port = 0;
    std::string protocol{};
    std::vector<std::string> domains{};
    std::size_t backends = 0;
    std::size_t in_rotation = 0;  ///< How many of them get traffic.
    /// "served"; "failing-open": only unhealthy backends serve it; "unserved": no backend can serve
    /// it; "refused": by the admission rules or another application's claim; "left-out": the proxy
    /// rejects it.
    std::string state{};
    /// Whole days until the first of its certificates expires; negative if one has expired.
    std::optional<std::int64_t> certificate_days{};
    Site site{};
    bool is_certificate_overdue = false;
};

/// A container of this machine that has labels.
struct ContainerRow {
    std::string name;
    std::vector<std::string> applications;
    std::string why;            ///< By the engine or by its labels. Empty: its applications decide.
    bool is_unhealthy = false;  ///< The container is running, but fails its health check.
};

struct ApplicationsView {
    std::int64_t now = 0;  ///< Unix seconds.
    /// A balancer fills `routed`, a backend `own`; the other list is empty.
    std::vector<RoutedApplication> routed{};
    std::vector<OwnApplication> own{};
    std::vector<Site> own_sites{};  ///< Of `own`, in the same order.
    std::vector<ContainerRow> containers{};
};

/// Builds a balancer's view from its routes and what judge() made of them. Sites that only machines
/// served which are offline come last.
[[nodiscard]] ApplicationsView routed_applications(const RoutesView& routes,
                                                   const std::vector<LeftOutRow>& left_out,
                                                   const Judgement& judgement);

[[nodiscard]] std::string applications_json(const ApplicationsView& view);
[[nodiscard]] std::string applications_text(const ApplicationsView& view);

// Judged sites as JSON, for the views that show them.

/// Troubled sites in a status. `scrimplb apps` has all.
inline constexpr std::size_t sites_written_max = 100;

/// Writes the members of an object: `name` in UTF-8, `state`, `planned`, `reason`, `remedy`.
void write_site(JsonWriter& json, const Site& site);
/// Writes an object: how many sites are in each state, and those that are not well.
void write_sites(JsonWriter& json, const std::vector<Site>& sites);

}  // namespace scrimp::admin

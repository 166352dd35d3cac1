#include "admin/views/applications.h"

#include <algorithm>
#include <utility>

#include "admin/judgement/typed_domain.h"
#include "admin/judgement/words.h"
#include "admin/views/traffic.h"
#include "base/assert.h"
#include "text/dates.h"
#include "text/json_writer.h"
#include "text/table.h"
#include "text/text_format.h"

namespace scrimp::admin {
namespace {

/// Domains in one cell. `--format json` and `scrimplb routes` show all.
constexpr std::size_t domains_shown = 2;
constexpr std::string_view failing_open_state = "failing-open";

bool is_left_out(const RouteRow& route, const std::vector<LeftOutRow>& left_out) {
    return std::ranges::any_of(left_out, [&](const LeftOutRow& row) {
        return row.application == route.application && row.listen_port == route.listen_port;
    });
}

void write_judged(JsonWriter& json, const Site& site) {
    json.begin_object("site");
    write_site(json, site);
    json.end_object();
}

RoutedApplication summary_of(const RouteRow& route, std::int64_t now, bool left_out) {
    RoutedApplication row{.name = route.application,
                          .listen_port = route.listen_port,
                          .protocol = route.protocol,
                          .domains = route.domains,
                          .backends = route.upstreams.size()};
    bool any_healthy = false;
    bool any_healthy_served = false;
    for (const UpstreamRow& upstream : route.upstreams) {
        const bool is_healthy = upstream.state == service::Availability::Healthy;
        row.in_rotation += upstream.in_rotation ? 1U : 0U;
        any_healthy = any_healthy || (is_healthy && !upstream.is_reserve);
        any_healthy_served = any_healthy_served ||
                             (upstream.in_rotation &&
                              (is_healthy || upstream.reason == service::reason::node_stopping));
    }
    if (left_out) {
        row.state = "left-out";
    } else if (row.in_rotation == 0) {
        row.state = any_healthy ? "refused" : "unserved";
    } else {
        row.state = any_healthy_served ? "served" : failing_open_state;
    }
    if (route.certified_until) row.certificate_days = days_between(now, *route.certified_until);
    row.is_certificate_overdue = route.is_certificate_overdue;
    return row;
}

void write_domains(JsonWriter& json, const std::vector<std::string>& domains) {
    json.list_field("domains", domains);
}

void write_row(JsonWriter& json, const RoutedApplication& row) {
    json.field("application", row.name);
    json.field("listen_port", row.listen_port);
    json.field("protocol", row.protocol);
    write_domains(json, row.domains);
    json.field("state", row.state);
    json.field("backends", row.backends);
    json.field("in_rotation", row.in_rotation);
    json.field("serving", row.site.serving);
    if (row.site.standby.count > 0) json.field("standbys", row.site.standby.count);
    if (row.certificate_days) json.field("certificate_days", *row.certificate_days);
    if (row.is_certificate_overdue) json.field("certificate_overdue", true);
    write_judged(json, row.site);
}

void write_row(JsonWriter& json, const OwnApplication& row) {
    json.field("application", row.name);
    json.field("listen_port", row.listen_port);
    json.field("application_port", row.application_port);
    json.field("protocol", row.protocol);
    write_domains(json, row.domains);
    json.field("state", service::name_of(row.state));
    json.field("reason", row.reason);
    if (row.state != service::Availability::Healthy)
        json.field("why", state_words(row.state, row.reason));
    json.field("since", rfc3339(row.since));
    json.field("weight", row.weight);
    json.field("configured_weight", row.configured_weight);
    if (row.is_standby) json.field("standby", true);
    if (row.check.empty()) return;
    json.begin_object("check");
    json.field("type", row.check);
    if (!row.found.empty()) {
        json.field("found", row.found);
        json.field("took_ms", row.took.count());
    }
    if (!row.hindrance.empty()) json.field("hindrance", row.hindrance);
    json.end_object();
}

std::string guards_cell(const Site& site) {
    return site.guards.empty() ? "none" : shortened_list(site.guards);
}

/// With the site's path, since the paths of one application may have different guards.
std::string domains_cell(const RoutedApplication& row) {
    const std::string& place = row.site.place;
    const std::string path = place.substr(std::min(place.find('/'), place.size()));
    std::vector<std::string> domains = typed_domains(row.domains);
    for (std::string& domain : domains) domain += path;
    return shortened_list(domains, domains_shown);
}

std::string certificate_cell(const RoutedApplication& row) {
    if (!row.certificate_days) return "-";
    if (*row.certificate_days < 0) return "expired";
    return counted(static_cast<std::size_t>(*row.certificate_days), "day");
}

std::vector<RoutedApplication> most_urgent_first(std::vector<RoutedApplication> rows) {
    std::ranges::stable_sort(rows, {},
                             [](const RoutedApplication& row) { return urgency_of(row.site); });
    return rows;
}

std::string backends_cell(const RoutedApplication& row) {
    if (row.backends == 0) return "none";
    const std::size_t standbys = row.site.standby.count;
    return std::to_string(row.site.serving) + " of " + std::to_string(row.backends) +
           (standbys == 0 ? "" : " (" + counted(standbys, "standby") + ")");
}

std::string routed_text(const std::vector<RoutedApplication>& rows) {
    TextTable table({"APPLICATION", "PORT", "STATE", "BACKENDS", "CERTIFICATE", "GUARDS"});
    for (const RoutedApplication& row : most_urgent_first(rows)) {
        table.add({row.name, std::to_string(row.listen_port), std::string(word_of(row.site)),
                   backends_cell(row), certificate_cell(row), guards_cell(row.site)});
        if (const std::string domains = domains_cell(row); domains != row.name && !domains.empty())
            table.add_note("at " + domains);
        table.add_note(row.site.reason_and_fix());
    }
    return table.text();
}

std::string check_cell(const OwnApplication& row) {
    if (row.check.empty()) return "none";
    if (row.found.empty()) return row.check + ": waiting";
    return row.check + ": " + (row.found == "well" ? rough_text(row.took) : "failed");
}

std::string weight_cell(const OwnApplication& row) {
    std::string weight = std::to_string(row.weight) + (row.is_standby ? ", standby" : "");
    if (row.weight == row.configured_weight) return weight;
    return weight + " (by hand)";
}

std::string own_text(const ApplicationsView& view) {
    TextTable table({"APPLICATION", "PORT", "STATE", "SINCE", "WEIGHT", "CHECK", "GUARDS"});
    for (std::size_t i = 0; i < view.own.size(); ++i) {
        const OwnApplication& row = view.own[i];
        table.add(
            {row.name, std::to_string(row.application_port),
             std::string(view.own_sites[i].is_failed_target ? "down" : word_of(view.own_sites[i])),
             age_text(view.now, row.since), weight_cell(row), check_cell(row),
             guards_cell(view.own_sites[i])});
        table.add_note(view.own_sites[i].reason_and_fix());
    }
    return table.text();
}

/// Why visitors do not reach the container; empty if they do.
std::string why_unserved(const ContainerRow& row, const ApplicationsView& view) {
    if (!row.why.empty()) return row.why;
    const auto is_down = [&row](const Site& site) {
        return (site.state == SiteState::Down || site.is_failed_target) &&
               std::ranges::count(row.applications, site.application) > 0;
    };
    const auto own = std::ranges::find_if(view.own_sites, is_down);
    if (own != view.own_sites.end()) return own->reason_and_fix();
    const auto routed = std::ranges::find_if(view.routed, is_down, &RoutedApplication::site);
    return routed == view.routed.end() ? "" : routed->site.reason_and_fix();
}

/// An unhealthy container receives requests while its application has no healthy backend.
bool is_served(const ContainerRow& row, const ApplicationsView& view) {
    if (!row.is_unhealthy) return why_unserved(row, view).empty();
    return std::ranges::any_of(view.routed, [&row](const RoutedApplication& application) {
        return application.state == failing_open_state &&
               application.site.state != SiteState::Down &&
               std::ranges::count(row.applications, application.name) > 0;
    });
}

std::string served_cell(const ContainerRow& row, const ApplicationsView& view) {
    if (is_served(row, view)) return "yes";
    // A backend does not know whether other machines have a healthy replica.
    return row.is_unhealthy && view.routed.empty() ? "as a last resort" : "no";
}

std::string containers_text(const ApplicationsView& view) {
    if (view.containers.empty()) return "";
    TextTable table({"CONTAINER", "SERVED", "APPLICATIONS"});
    for (const ContainerRow& row : view.containers) {
        table.add(
            {row.name, served_cell(row, view),
             row.applications.empty() ? "-" : shortened_list(row.applications, domains_shown)});
        table.add_note(why_unserved(row, view));
    }
    return "\n" + table.text();
}

}  // namespace

ApplicationsView routed_applications(const RoutesView& routes,
                                     const std::vector<LeftOutRow>& left_out,
                                     const Judgement& judgement) {
    SCRIMP_ASSERT(judgement.sites.size() >= routes.routes.size());
    ApplicationsView view{.now = routes.now};
    for (const RouteRow& route : routes.routes) {
        view.routed.push_back(summary_of(route, routes.now, is_left_out(route, left_out)));
        view.routed.back().site = judgement.sites[view.routed.size() - 1];
    }
    for (std::size_t i = routes.routes.size(); i < judgement.sites.size(); ++i) {
        const Site& site = judgement.sites[i];
        view.routed.push_back({.name = site.application,
                               .listen_port = site.listen_port,
                               .protocol = site.protocol,
                               .domains = site.domains,
                               .state = "unserved",
                               .site = site});
    }
    return view;
}

std::string applications_json(const ApplicationsView& view) {
    JsonWriter json;
    json.begin_object();
    json.begin_list("applications");
    for (const RoutedApplication& row : view.routed) {
        json.begin_object();
        write_row(json, row);
        json.end_object();
    }
    for (std::size_t i = 0; i < view.own.size(); ++i) {
        json.begin_object();
        write_row(json, view.own[i]);
        write_judged(json, view.own_sites[i]);
        json.end_object();
    }
    json.end_list();
    if (!view.containers.empty()) json.begin_list("containers");
    for (const ContainerRow& row : view.containers) {
        const std::string why = why_unserved(row, view);
        json.begin_object();
        json.field("name", row.name);
        json.field("served", is_served(row, view));
        json.list_field("applications", row.applications);
        if (!why.empty()) json.field("why", why);
        json.end_object();
    }
    if (!view.containers.empty()) json.end_list();
    json.end_object();
    return std::move(json).take();
}

std::string applications_text(const ApplicationsView& view) {
    if (!view.routed.empty()) return routed_text(view.routed) + containers_text(view);
    return (view.own.empty() ? "no application is announced\n" : own_text(view)) +
           containers_text(view);
}

void write_site(JsonWriter& json, const Site& site) {
    json.raw_field("name", json_string(site.name));
    json.field("place", site.place);
    if (!site.url.empty()) json.field("url", site.url);
    json.field("state", name_of(site.state));
    json.field("planned", site.is_planned);
    if (site.has_certificate_gap) json.field("browsers_fail", true);
    if (site.problem) json.field("code", site.problem.code());
    json.field("reason", site.reason());
    if (!site.problem.fix.empty()) json.field("remedy", site.problem.fix);
    if (site.since) json.field("since", rfc3339(*site.since));
    json.list_field("guards", site.guards);
    if (site.has_cache) json.field("cache", true);
    if (!site.cache_note.empty()) json.field("cache_note", site.cache_note);
    if (site.traffic) write_requests(json, *site.traffic);
}

void write_sites(JsonWriter& json, const std::vector<Site>& sites) {
    const SiteCounts counts = counts_of(sites);
    json.begin_object();
    json.field("up", counts.up);
    json.field("degraded", counts.degraded);
    json.field("down", counts.down);
    json.field("planned", counts.planned);
    json.begin_list("troubled");
    std::size_t written = 0;
    for (const Site* const site : by_urgency(sites)) {
        if (is_well(*site) || written++ >= sites_written_max) break;
        json.begin_object();
        json.field("application", site->application);
        json.field("listen_port", site->listen_port);
        write_site(json, *site);
        json.end_object();
    }
    json.end_list();
    json.end_object();
}

}  // namespace scrimp::admin

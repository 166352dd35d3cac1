#include "admin/views/lists.h"

#include <algorithm>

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

/// Closed places shown for each application. The JSON has all.
constexpr std::size_t places_shown = 3;

void write_upstream(JsonWriter& json, const UpstreamRow& upstream) {
    json.begin_object();
    json.field("member", upstream.member_name);
    json.field("endpoint", upstream.endpoint);
    json.field("state", service::name_of(upstream.state));
    json.field("in_rotation", upstream.in_rotation);
    json.field("weight", upstream.weight);
    if (upstream.is_standby) json.field("standby", true);
    json.field("reason", upstream.reason);
    if (upstream.state != service::Availability::Healthy) {
        json.field("why", state_words(upstream.state, upstream.reason));
    }
    if (upstream.since) json.field("since", rfc3339(*upstream.since));
    if (!upstream.note.empty()) json.field("note", upstream.note);
    if (word_of(upstream) == upstream_fails) json.field("failing", true);
    if (upstream.traffic) write_requests(json, *upstream.traffic);
    json.end_object();
}

void write_route(JsonWriter& json, const RouteRow& route) {
    json.begin_object();
    json.field("application", route.application);
    json.field("listen_port", route.listen_port);
    json.field("protocol", route.protocol);
    json.list_field("domains", route.domains);
    if (route.certified_until) json.field("certified_until", rfc3339(*route.certified_until));
    if (route.certificate_fault) {
        json.field("certificate_fault", route.certificate_fault.cause);
    }
    if (route.certificate_gap) json.field("certificate_gap", route.certificate_gap.text());
    if (!route.options.empty()) {
        json.raw_field("options", "{" + route.options + "}");
    }
    json.begin_list("upstreams");
    for (const UpstreamRow& upstream : route.upstreams) write_upstream(json, upstream);
    json.end_list();
    json.end_object();
}

void write_closed(JsonWriter& json, const ClosedRow& row) {
    json.begin_object();
    json.field("application", row.application);
    json.field("listen_port", row.listen_port);
    json.list_field("places", row.places);
    json.field("why", row.why);
    if (row.since) json.field("since", rfc3339(*row.since));
    if (row.until) json.field("until", rfc3339(*row.until));
    if (!row.release.empty()) json.field("release", row.release);
    json.end_object();
}

std::string joined(const std::vector<std::string>& words) {
    std::string text;
    for (const std::string& word : words) text.append(text.empty() ? "" : " ").append(word);
    return text;
}

/// ", its certificate ends in 12 days"
std::string certified_text(const RouteRow& route, std::int64_t now) {
    if (!route.certified_until) return "";
    return ", its certificate " + certificate_words(*route.certified_until, now);
}

/// "why", "why; and this", "and this".
std::string remark(const UpstreamRow& upstream) {
    if (upstream.state == service::Availability::Healthy) return upstream.note;
    const std::string why = state_words(upstream.state, upstream.reason);
    return upstream.note.empty() ? why : why + "; " + upstream.note;
}

/// "shop on port 443: shop.example", and on a line of its own what is wrong.
std::string heading(const Site& site, const std::string& certified) {
    std::string text = site.application + " on port " + std::to_string(site.listen_port) + ": " +
                       joined(typed_domains(site.domains)) + certified + '\n';
    if (!site.problem) return text;
    return text + "  " + std::string(word_of(site)) + ": " + site.reason_and_fix() + '\n';
}

/// The share in percent: of 100, or of the largest weight if a canary raises it.
std::string traffic_text(const UpstreamRow& upstream, int most) {
    const std::string share =
        upstream.in_rotation ? std::to_string(upstream.weight * 100 / most) + "%" : "none";
    const std::string requests = upstream.traffic ? short_traffic_words(*upstream.traffic) : "";
    return requests.empty() ? share : share + ": " + requests;
}

int most_weight(const RouteRow& route) {
    int most = 100;
    for (const UpstreamRow& upstream : route.upstreams) most = std::max(most, upstream.weight);
    return most;
}

}  // namespace

std::string routes_json(const RoutesView& view) {
    JsonWriter json;
    json.begin_object();
    json.field("revision", view.revision);
    json.begin_list("routes");
    for (const RouteRow& route : view.routes) write_route(json, route);
    json.end_list();
    json.begin_list("refusals");
    for (const service::Refusal& refusal : view.refusals) {
        json.begin_object();
        json.field("member", refusal.member_name);
        if (!refusal.application.empty()) json.field("application", refusal.application);
        json.field("reason", refusal.reason);
        json.end_object();
    }
    json.end_list();
    json.begin_list("closed");
    for (const ClosedRow& row : view.closed) write_closed(json, row);
    json.end_list();
    json.end_object();
    return std::move(json).take();
}

std::string routes_text(const RoutesView& view, const Judgement& judgement) {
    SCRIMP_ASSERT(judgement.sites.size() >= view.routes.size());
    std::string text;
    for (std::size_t i = 0; i < judgement.sites.size(); ++i) {
        if (i >= view.routes.size()) {
            text += heading(judgement.sites[i], "") + "  no backend\n";
            continue;
        }
        const RouteRow& route = view.routes[i];
        text += heading(judgement.sites[i], certified_text(route, view.now));
        if (!route.options.empty()) text += "  " + route.options + '\n';
        if (route.certificate_fault && judgement.sites[i].problem != route.certificate_fault) {
            text += "  " + route.certificate_fault.cause + '\n';
        }
        const int most = most_weight(route);
        TextTable table({"BACKEND", "ENDPOINT", "STATE", "TRAFFIC", "SINCE", "WHY"});
        for (const UpstreamRow& upstream : route.upstreams) {
            table.add({upstream.member_name, upstream.endpoint, std::string(word_of(upstream)),
                       traffic_text(upstream, most),
                       upstream.since ? age_text(view.now, *upstream.since) : "-",
                       remark(upstream)});
        }
        text += table.empty() ? "  no backend\n" : table.text(2);
    }
    if (judgement.sites.empty()) text += "no application is routed\n";
    if (!view.closed.empty()) text += "closed, 503 for everybody:\n";
    for (const ClosedRow& row : view.closed) {
        text += "  " + row.application + " on port " + std::to_string(row.listen_port) + ", " +
                shortened_list(row.places, places_shown) + ": " + closed_words(row, view.now) +
                '\n';
    }
    if (!view.refusals.empty()) text += "refused:\n";
    for (const service::Refusal& refusal : view.refusals) {
        text += "  " + refusal.member_name +
                (refusal.application.empty() ? "" : ", application '" + refusal.application + "'") +
                ": " + refusal.reason + '\n';
    }
    return text;
}

}  // namespace scrimp::admin

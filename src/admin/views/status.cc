#include "admin/views/status.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "admin/judgement/cluster_problems.h"
#include "admin/judgement/typed_domain.h"
#include "admin/judgement/words.h"
#include "admin/views/applications.h"
#include "admin/views/problems.h"
#include "problems/cluster_kinds.h"
#include "text/dates.h"
#include "text/json_writer.h"
#include "text/text_format.h"

namespace scrimp::admin {
namespace {

/// Rows of one kind. Other verbs list all.
constexpr std::size_t named_max = 5;

void write_offline(JsonWriter& json, const std::vector<OfflineRow>& machines) {
    json.begin_list();
    for (const OfflineRow& machine : machines) {
        json.begin_object();
        json.field("name", machine.name);
        json.field("address", machine.address);
        json.field("role", service::name_of(machine.role));
        json.field("since", rfc3339(machine.since));
        json.field("replaced", machine.is_replaced);
        json.field("remedy", machine.is_replaced ? "" : machine_offline_problem(machine.name).fix);
        json.end_object();
    }
    json.end_list();
}

void write_lately(JsonWriter& json, const std::vector<Event>& events) {
    json.begin_list();
    for (const Event& event : events) {
        json.begin_object();
        json.field("at", rfc3339(event.at));
        json.field("severity", name_of(event.severity));
        json.field("text", event.text);
        json.end_object();
    }
    json.end_list();
}

void write_traffic(JsonWriter& json, const TrafficStatus& traffic) {
    json.begin_object();
    json.field("revision", traffic.revision);
    json.field("applications", traffic.applications);
    json.field("upstreams", traffic.upstreams);
    json.field("in_rotation", traffic.in_rotation);
    json.field("serving", traffic.serving);
    json.field("refusals", traffic.refusals);
    json.begin_list("closed");
    for (const ClosedRow& row : traffic.closed) json.value(row.application);
    json.end_list();
    json.end_object();
}

void write_rollout(JsonWriter& json, const RolloutStatus& rollout) {
    json.begin_object();
    json.field("phase", name_of(rollout.phase));
    json.field("generation", rollout.generation);
    json.field("revision", rollout.revision);
    json.field("latest_revision", rollout.latest);
    json.field("reloads", rollout.reloads);
    json.field("old_workers", rollout.old_workers);
    if (!rollout.waits_for.empty()) json.field("waits_for", rollout.waits_for);
    if (!rollout.pinned.empty()) json.field("pinned", rollout.pinned);
    if (!rollout.failure.empty()) json.field("failure", rollout.failure);
    json.begin_list("left_out");
    for (const LeftOutRow& row : rollout.left_out) {
        json.begin_object();
        json.field("application", row.application);
        json.field("listen_port", row.listen_port);
        json.field("nodes", row.nodes);
        json.field("reason", row.reason);
        json.end_object();
    }
    json.end_list();
    json.end_object();
}

void write_withheld(JsonWriter& json, const std::vector<WithheldRow>& withheld) {
    json.begin_list();
    for (const WithheldRow& row : withheld) {
        json.begin_object();
        if (!row.node.empty()) json.field("node", row.node);
        if (!row.application.empty()) json.field("application", row.application);
        json.field("state", service::name_of(row.state));
        json.field("reason", row.reason);
        json.end_object();
    }
    json.end_list();
}

void write_certificate_list(JsonWriter& json, const StatusView& view) {
    json.begin_list();
    for (const CertificateRow& row : view.certificates) {
        json.begin_object();
        json.field("name", row.name);
        json.list_field("domains", row.domains);
        json.field("fingerprint", row.fingerprint);
        json.field("not_after", rfc3339(row.not_after));
        json.field("days_left", days_between(view.now, row.not_after));
        json.field("overdue", row.is_overdue(view.now));
        json.end_object();
    }
    json.end_list();
}

void write_waiting_certificates(JsonWriter& json, const StatusView& view) {
    json.begin_list();
    for (const WaitingCertificate& each : view.waiting_certificates) {
        json.begin_object();
        json.field("domain", each.domain);
        json.field("reason", each.reason);
        json.field("next_try", rfc3339(each.next_try));
        json.end_object();
    }
    json.end_list();
}

void write_entrance(JsonWriter& json, const std::vector<EntranceRow>& rows) {
    json.begin_list();
    for (const EntranceRow& row : rows) {
        json.begin_object();
        json.field("name", row.name);
        json.begin_list("addresses");
        for (const EntranceAddress& each : row.addresses) {
            json.begin_object();
            json.field("address", each.address);
            if (!each.balancer.empty()) json.field("balancer", each.balancer);
            if (each.answers) json.field("answers", *each.answers);
            json.end_object();
        }
        json.end_list();
        if (!row.failure.empty()) json.field("failure", row.failure);
        json.end_object();
    }
    json.end_list();
}

/// Adds a line with `word` in the first column.
void add_line(std::string& text, std::string_view word, const std::string& what) {
    text += status_line(word, what);
}

/// Adds the first that wait, the number of the others, and the one that expires first.
void add_certificates(std::string& text, const StatusView& view) {
    std::size_t told = 0;
    for (const WaitingCertificate& each : view.waiting_certificates) {
        if (text.find(each.reason) != std::string::npos) continue;  // With its site.
        add_line(text, told == 0 ? "waiting" : "",
                 "the certificate of " + typed_domain(each.domain) + ": " + each.reason +
                     "; next try in " + age_text(each.next_try, view.now));
        if (++told == named_max) break;
    }
    if (view.certificates.empty()) return;
    const CertificateRow& first = *std::ranges::min_element(
        view.certificates, {},
        [](const auto& row) { return std::pair(row.not_after, std::string_view(row.name)); });
    const std::int64_t days = days_between(view.now, first.not_after);
    add_line(text, "certificates",
             fmt::format(
                 "{}; the first to expire is {}: {}", view.certificates.size(),
                 first.name.empty() ? "tls-chain-location" : first.name,
                 days < 0 ? "expired" : counted(static_cast<std::size_t>(days), "day") + " left"));
}

void add_entrance(std::string& text, const std::vector<EntranceRow>& rows) {
    std::string_view word = "entrance";
    for (const EntranceRow& row : rows) {
        add_line(text, std::exchange(word, ""), row.name + ": " + addresses_words(row));
    }
}

/// Adds applications whose places answer 503, with the reason.
void add_closed(std::string& text, const std::vector<ClosedRow>& closed, std::int64_t now) {
    for (std::size_t i = 0; i < closed.size() && i < named_max; ++i) {
        add_line(text, i == 0 ? "closed" : "",
                 closed[i].application + ": " + closed_words(closed[i], now));
    }
    if (closed.size() > named_max) {
        add_line(text, "",
                 std::to_string(closed.size() - named_max) + " more; see scrimplb routes");
    }
}

void add_traffic(std::string& text, const StatusView& view) {
    if (!view.traffic) return;
    add_closed(text, view.traffic->closed, view.now);
    for (const WithheldRow& row : view.withheld) {
        if (!is_planned_state(row.state)) continue;  // A failure is shown with its site.
        const std::string_view why = service::words_of_reason(row.reason);
        add_line(text, service::name_of(row.state),
                 row.application + (row.application.empty() || row.node.empty() ? "" : " on ") +
                     row.node + (why.empty() ? "" : ": " + std::string(why)));
    }
}

/// True if the machine is known to be offline or shut down, which explains its silence.
bool is_known_absent(const Judgement& judged, const std::string& machine) {
    const auto has_left = [&machine](const ReportedProblem& entry) {
        return entry.problem.is(problems::machine_left) && entry.problem.subject == machine;
    };
    return std::ranges::count(judged.offline, machine, &OfflineRow::name) > 0 ||
           std::ranges::any_of(judged.problems, has_left);
}

/// Adds a line for each of the first peers, the silent ones first.
void add_tunnel(std::string& text, TunnelStatus tunnel, const Judgement& judged) {
    add_line(text, "tunnel",
             "at " + tunnel.address + (tunnel.endpoint.empty() ? "" : ", from " + tunnel.endpoint));
    std::ranges::stable_partition(tunnel.peers, &TunnelPeerRow::is_silent);
    for (std::size_t i = 0; i < std::min(tunnel.peers.size(), named_max); ++i) {
        const TunnelPeerRow& peer = tunnel.peers[i];
        add_line(text, "", handshake_words(peer) + (peer.is_silent ? "; it is silent" : ""));
        const bool is_explained = !peer.endpoint.empty() || is_known_absent(judged, peer.name);
        if (i == 0 && peer.is_silent && !is_explained) {
            add_line(text, "", silent_peer_problem(tunnel, peer).fix);
        }
    }
    if (tunnel.peers.size() <= named_max) return;
    add_line(text, "",
             std::to_string(tunnel.peers.size() - named_max) + " more; see all: scrimplb doctor");
}

/// While sites are down, the log has mostly the consequences of the problems above.
void add_lately(std::string& text, const StatusView& view) {
    if (counts_of(view.judged.sites).down > 0) return;
    std::string_view word = "lately";
    for (std::size_t i = 0; i < std::min(view.lately.size(), named_max); ++i) {
        add_line(text, std::exchange(word, ""),
                 age_text(view.now, view.lately[i].at) + " ago: " + view.lately[i].text);
    }
}

/// `word`: the status if there are no reasons against it.
Response page_of(const Request& request, std::string_view word,
                 const std::vector<std::string>& reasons) {
    Response page{.status = reasons.empty() ? 200 : 503};
    const auto accept = request.headers.find("accept");
    if (accept != request.headers.end() && accept->second.find(json_type) != std::string::npos) {
        JsonWriter json;
        json.begin_object();
        json.field(word, reasons.empty());
        json.list_field("reasons", reasons);
        json.end_object();
        page.body = std::move(json).take();
        return page;
    }
    page.content_type = text_type;
    page.body = (reasons.empty() ? "" : "not ") + std::string(word) + '\n';
    for (const std::string& reason : reasons) page.body += reason + '\n';
    return page;
}

}  // namespace

std::string status_json(const StatusView& view) {
    JsonWriter json;
    json.begin_object();
    json.field("version", view.version);
    json.field("node", view.node_name);
    json.field("role", service::name_of(view.role));
    json.field("address", view.address);
    json.field("started", rfc3339(view.started));
    json.field("degraded", view.judged.is_degraded());
    json.field("headline", headline_of(view.judged));
    write_problems(json, view.judged);
    json.key("sites");
    write_sites(json, view.judged.sites);
    json.key("offline");
    write_offline(json, view.judged.offline);
    if (!view.lately.empty()) {
        json.key("lately");
        write_lately(json, view.lately);
    }
    json.begin_object("members");
    json.field("alive", view.alive);
    json.field("suspect", view.suspect);
    json.end_object();
    if (!view.published.empty()) {
        json.field("published", (view.is_published ? "seeds " : "") + view.published);
        json.field("in_seeds", view.is_published);
    }
    if (!view.gossip.empty()) json.field("gossip", view.gossip);
    if (view.traffic) {
        json.key("traffic");
        write_traffic(json, *view.traffic);
    } else {
        json.field("applications", view.applications);
    }
    json.key("withheld");
    write_withheld(json, view.withheld);
    if (view.rollout) {
        json.key("rollout");
        write_rollout(json, *view.rollout);
    }
    if (!view.entrance.empty()) {
        json.key("entrance");
        write_entrance(json, view.entrance);
    }
    if (view.tunnel) json.raw_field("tunnel", ascii_json_text(struct_json(*view.tunnel)));
    if (!view.certificates.empty()) {
        json.key("certificates");
        write_certificate_list(json, view);
    }
    if (!view.waiting_certificates.empty()) {
        json.key("waiting_certificates");
        write_waiting_certificates(json, view);
    }
    json.end_object();
    return std::move(json).take();
}

std::string status_text(const StatusView& view) {
    std::string text = headline_of(view.judged) + "\n\n";
    text += problems_and_sites_text(view.judged, view.now);
    text += '\n';
    add_line(
        text, "node",
        fmt::format("{}, {} at {}; scrimplb {}, up {}", view.node_name, service::name_of(view.role),
                    view.address.empty() ? "no address yet" : view.address, view.version,
                    age_text(view.now, view.started)));
    add_line(text, "state", view.judged.is_degraded() ? "degraded" : "well");
    add_line(
        text, "members",
        std::to_string(view.alive) + " alive" +
            (view.suspect == 0 ? "" : ", " + std::to_string(view.suspect) + " of them suspected"));
    add_traffic(text, view);
    if (view.rollout &&
        (view.rollout->phase != proxy::Phase::Idle || !view.rollout->waits_for.empty())) {
        const std::string& reason = view.rollout->waits_for;
        add_line(text, "proxy", reason.empty() ? "a change is on its way" : reason);
    }
    add_entrance(text, view.entrance);
    if (view.tunnel) add_tunnel(text, *view.tunnel, view.judged);
    add_certificates(text, view);
    if (!view.published.empty() && !view.is_published) add_line(text, "seeds", view.published);
    if (!view.gossip.empty()) add_line(text, "gossip", view.gossip);
    add_lately(text, view);
    return text;
}

std::vector<std::string> why_not_ready(const ReadinessView& view) {
    std::vector<std::string> reasons;
    if (view.is_stopping) reasons.emplace_back("the node is stopping");
    if (view.alive == 0) {
        reasons.emplace_back("the node is in no cluster yet");
    } else if (!view.is_balancer && view.alive == 1) {
        reasons.emplace_back("no balancer is reachable");
    }
    if (view.is_balancer && !view.is_served) {
        reasons.emplace_back("the proxy has not confirmed a configuration yet");
    }
    if (view.is_proxy_silent) reasons.emplace_back("the proxy does not answer");
    if (view.is_all_refused) reasons.emplace_back("the proxy serves none of the announced sites");
    if (view.applications > 0 && view.taken_out == view.applications) {
        reasons.emplace_back("all its applications drain or are in maintenance");
    }
    return reasons;
}

Response readiness_page(const Request& request, const ReadinessView& view) {
    return page_of(request, "ready", why_not_ready(view));
}

Response health_page(const Request& request) {
    return page_of(request, "healthy", {});
}

}  // namespace scrimp::admin

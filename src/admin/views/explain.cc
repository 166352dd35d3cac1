#include "admin/views/explain.h"

#include <algorithm>
#include <functional>
#include <map>
#include <set>
#include <utility>

#include "admin/judgement/cluster_problems.h"
#include "admin/judgement/site_problems.h"
#include "admin/judgement/standby.h"
#include "admin/judgement/words.h"
#include "admin/views/traffic.h"
#include "base/strings.h"
#include "problems/cluster_kinds.h"
#include "problems/site_kinds.h"
#include "service/table/places.h"
#include "service/table/route_matcher.h"
#include "text/dates.h"
#include "text/json_writer.h"
#include "text/suggest.h"
#include "text/table.h"
#include "text/text_format.h"

namespace scrimp::admin {
namespace {

constexpr std::size_t subject_chars_max = 260;  ///< A domain has 253 at most.

const MemberRow* find_member_row(const MembersView& members, std::string_view name) {
    const auto found = std::ranges::find(members.members, name, &MemberRow::name);
    return found == members.members.end() ? nullptr : &*found;
}

const LeftOutRow* left_out(const StatusView& status, const RouteRow& route) {
    if (!status.rollout) return nullptr;
    const auto found = std::ranges::find_if(status.rollout->left_out, [&](const LeftOutRow& row) {
        return row.application == route.application && row.listen_port == route.listen_port;
    });
    return found == status.rollout->left_out.end() ? nullptr : &*found;
}

/// Whether the proxy serves the application at all.
bool is_served_by_proxy(const StatusView& status, const RouteRow& route) {
    const bool is_silent = status.rollout && status.rollout->unheard;
    return !is_silent && route.is_in_proxy && left_out(status, route) == nullptr;
}

/// What traffic one upstream gets, and why.
std::string upstream_sentence(const ExplainSources& known, const RouteRow& route,
                              const UpstreamRow& upstream) {
    const bool is_healthy = upstream.state == service::Availability::Healthy;
    const bool is_reached = upstream.in_rotation && is_served_by_proxy(known.status, route);
    // The failed probes and the state of gossip only follow from this.
    if (is_reached && !is_healthy &&
        upstream_problem(route.application, upstream).is(problems::machine_offline)) {
        return "the machine does not respond, but the balancer keeps its route for now";
    }
    std::string sentence = is_reached ? "gets traffic" : "gets no traffic";
    if (is_reached) {
        sentence += share_words(route, upstream);
    } else if (upstream.in_rotation) {
        sentence += ": the proxy does not serve this application";
    }
    if (word_of(upstream) == upstream_fails) sentence += ", and its requests fail";
    if (!is_healthy) {
        sentence += is_reached ? ", although " : upstream.in_rotation ? "; " : ": ";
        sentence += state_words(upstream.state, upstream.reason);
    }
    const std::optional<service::Refusal>& refusal = upstream.refusal;
    const char* const because = is_healthy && !upstream.in_rotation ? ": " : "; ";
    if (!upstream.in_rotation && !upstream.is_reserve && refusal) {
        sentence += because + ("its announcement is refused: " + refusal->reason);
    } else if (!upstream.note.empty()) {
        sentence += because + upstream.note;
    }
    if ((upstream.in_rotation || upstream.is_reserve) && refusal) {
        sentence += "; a part of its announcement is refused: " + refusal->reason;
    }
    if (const MemberRow* const member = find_member_row(known.members, upstream.member_name);
        member != nullptr && member->state != swim::State::Alive) {
        sentence += "; its agent is " + member_words(member->state);
    }
    const std::string traffic = upstream.traffic ? traffic_words(*upstream.traffic) : "";
    return traffic.empty() ? sentence : sentence + "; " + traffic;
}

/// Adds the state of the rollout, if it may keep changes from the proxy.
void add_rollout(const ExplainSources& known, std::vector<Finding>& findings) {
    if (!known.status.rollout) return;
    const RolloutStatus& rollout = *known.status.rollout;
    const auto add = [&](std::string sentence) {
        findings.push_back({.about = "rollout", .sentence = std::move(sentence)});
    };
    if (!rollout.pinned.empty()) {
        add("the proxy is pinned to generation " + rollout.pinned +
            ": changes are not applied until you run `scrimplb config unpin`");
    }
    if (!rollout.failure.empty()) add("the last change failed: " + rollout.failure);
    if (!rollout.waits_for.empty()) add("the latest change is waiting for " + rollout.waits_for);
    if (rollout.latest > rollout.revision && rollout.pinned.empty() && rollout.failure.empty() &&
        rollout.waits_for.empty()) {
        add("the latest change is on its way to the proxy: " + std::string(name_of(rollout.phase)));
    }
}

const ClosedRow* closed_row(const RoutesView& routes, const RouteRow& route) {
    const auto found = std::ranges::find_if(routes.closed, [&](const ClosedRow& row) {
        return row.application == route.application && row.listen_port == route.listen_port;
    });
    return found == routes.closed.end() ? nullptr : &*found;
}

Finding closed_finding(ClosedRow row, std::int64_t now) {
    const auto since = std::exchange(row.since, std::nullopt);  // Shown in its own column.
    return {.about = "visitors", .sentence = "get 503: " + closed_words(row, now), .since = since};
}

/// Sites are judged in the order of their rows.
template <class Row>
const Site& site_of_row(const StatusView& status, const std::vector<Row>& rows, const Row& row) {
    return status.judged.sites.at(static_cast<std::size_t>(&row - rows.data()));
}

/// Returns the state and its cause. `served_by` follows the state if clients are served.
std::string verdict_of(const Site& site, const std::string& served_by = "") {
    std::string verdict = "is " + std::string(name_of(site.state));
    if (site.state != SiteState::Down) {
        verdict += served_by;
    } else if (site.is_planned) {
        verdict += " as planned";
    }
    return site.problem ? verdict + ": " + site.reason() : verdict;
}

Explanation explanation_of(const Site& site, const std::string& served_by = "") {
    return {
        .about = "application " + site.application + " on port " + std::to_string(site.listen_port),
        .served = site.state != SiteState::Down,
        .verdict = verdict_of(site, served_by),
        .problem = site.problem,
        .since = site.since};
}

Explanation explain_route(const ExplainSources& known, const RouteRow& route, const Site& site) {
    Explanation made = explanation_of(site, ", served by " + std::to_string(site.serving) + " of " +
                                                counted(site.backends, "backend"));
    for (const UpstreamRow& upstream : route.upstreams) {
        made.findings.push_back(
            {.about = upstream.member_name +
                      (upstream.is_tunnelled ? " through the tunnel" : " at " + upstream.endpoint),
             .sentence = upstream_sentence(known, route, upstream),
             .since = upstream.since});
    }
    if (const ClosedRow* const closed = closed_row(*known.routes, route)) {
        made.findings.push_back(closed_finding(*closed, known.members.now));
    }
    if (!site.guards.empty())
        made.findings.push_back({.about = "guards", .sentence = shortened_list(site.guards)});
    for (const ReportedProblem& each : known.status.judged.problems) {
        if (each.problem.is(problems::lan_rejected) && each.problem.subject == site.name)
            made.findings.push_back({.about = "allow", .sentence = each.problem.text()});
    }
    if (!site.cache_note.empty())
        made.findings.push_back({.about = "cache", .sentence = site.cache_note});
    if (route.certified_until) {
        made.findings.push_back(
            {.about = "certificate",
             .sentence = certificate_words(*route.certified_until, known.members.now)});
    }
    for (const Problem* const problem : {&route.certificate_fault, &route.certificate_gap}) {
        if (!*problem || site.problem == *problem) continue;
        made.findings.push_back({.about = "certificate", .sentence = problem->text()});
    }
    add_rollout(known, made.findings);
    return made;
}

/// Explains an application on the backend that serves it.
Explanation explain_own(const ExplainSources& known, const OwnApplication& own) {
    Explanation made = explanation_of(site_of_row(known.status, known.own, own));
    made.about = "application " + own.name + " on this machine";
    if (!own.check.empty() && !own.found.empty()) {
        made.findings.push_back(
            {.about = "latest check",
             .sentence = own.found == "well" ? "succeeded" : "failed: " + reason_words(own.found)});
    }
    made.findings.push_back({.about = "routes",
                             .sentence = "are only known to the load balancers: run this command "
                                         "on a load balancer to see them"});
    return made;
}

/// Explains a machine that gossip has forgotten.
Explanation explain_offline(const OfflineRow& machine) {
    Explanation made{.about = "machine " + machine.name,
                     .verdict = "is offline",
                     .problem = machine_offline_problem(machine.name),
                     .since = machine.since};
    made.findings.push_back({.about = "agent",
                             .sentence = "was last seen at " + machine.address,
                             .since = machine.since});
    for (const RouteRow& route : machine.served) {
        made.findings.push_back({.about = "application " + route.application + " on port " +
                                          std::to_string(route.listen_port),
                                 .sentence = "was served by it"});
    }
    return made;
}

/// Returns what keeps an upstream from serving its site, or no problem if it serves.
Problem hindrance_of(const ExplainSources& known, const RouteRow& route,
                     const UpstreamRow& upstream) {
    const bool is_tried = upstream.state == service::Availability::Initial && upstream.in_rotation;
    if (upstream.state != service::Availability::Healthy && !is_tried) {
        return upstream_problem(route.application, upstream);
    }
    if (upstream.is_reserve) return upstream.is_standby ? Problem() : judge_standby(route).problem;
    if (!upstream.in_rotation) {
        return upstream.refusal ? refusal_problem(*upstream.refusal)
                                : held_back_problem(route.application, upstream);
    }
    const Site& site = site_of_row(known.status, known.routes->routes, route);
    const bool fails = site.state == SiteState::Down || word_of(upstream) == upstream_fails;
    return fails ? site.problem : Problem();
}

/// The applications of a machine, as a balancer sees them.
struct Serving {
    std::size_t announced = 0;
    std::size_t served = 0;
    std::size_t reserves = 0;  ///< Of those that count as served: it is their standby in reserve.
    Problem hindrance{};       ///< Of the first that is not served.
};

/// Adds the member's applications.
Serving add_applications(const ExplainSources& known, const MemberRow& member, Explanation& made) {
    Serving serving;
    for (const RouteRow& route : known.routes->routes) {
        for (const UpstreamRow& upstream : route.upstreams) {
            if (upstream.member_name != member.name) continue;
            ++serving.announced;
            const Problem hindrance = hindrance_of(known, route, upstream);
            serving.served += hindrance ? 0U : 1U;
            serving.reserves += !hindrance && upstream.is_reserve ? 1U : 0U;
            if (!serving.hindrance) serving.hindrance = hindrance;
            made.findings.push_back({.about = "application " + route.application + " on port " +
                                              std::to_string(route.listen_port),
                                     .sentence = upstream_sentence(known, route, upstream),
                                     .since = upstream.since});
        }
    }
    for (const service::Refusal& refusal : known.routes->refusals) {
        if (refusal.member_name != member.name || !refusal.application.empty()) continue;
        if (!serving.hindrance) serving.hindrance = refusal_problem(refusal);
        made.findings.push_back(
            {.about = "announcement", .sentence = "is refused as a whole: " + refusal.reason});
    }
    return serving;
}

/// Judges a backend by what it serves.
void judge_backend(const MemberRow& member, const Serving& serving, Explanation& made) {
    made.served = serving.served > 0;
    if (serving.announced > 0) {
        made.verdict = "serves " + std::to_string(serving.served) + " of " +
                       counted(serving.announced, "application");
        if (serving.reserves > 0) {
            made.verdict += ", " + std::to_string(serving.reserves) + " as a standby in reserve";
        }
    } else if (member.applications > 0) {
        made.verdict = "serves nothing yet";
    } else {
        made.verdict = "serves nothing: it announces no application";
    }
    if (serving.hindrance) {
        made.verdict += ": " + serving.hindrance.cause;
        made.problem = serving.hindrance;
    } else if (serving.announced == 0 && member.applications > 0) {
        made.verdict +=
            ": its list of " + counted(member.applications, "application") + " has not arrived";
    }
}

/// Judges a machine of whose applications this node knows no routes: a balancer, and on a backend
/// any.
void judge_by_role(const ExplainSources& known, const MemberRow& member, Explanation& made) {
    const bool is_balancer = member.role == service::Role::LoadBalancer;
    made.served = true;
    made.verdict = is_balancer ? "is a load balancer: " : "is a backend: ";
    if (!member.self) {
        made.verdict +=
            is_balancer ? "ask it which sites it serves"
                        : "run this command on a load balancer to see which requests it receives";
        return;
    }
    made.verdict += headline_of(known.status.judged);
    if (is_balancer) return add_rollout(known, made.findings);
    for (const Site& site : known.status.judged.sites) {
        made.findings.push_back({.about = "application " + site.application,
                                 .sentence = join_sentences(verdict_of(site), site.problem.fix),
                                 .since = site.since});
    }
}

Explanation explain_machine(const ExplainSources& known, const MemberRow& member) {
    Explanation made{.about = "machine " + member.name};
    made.findings.push_back({.about = "agent",
                             .sentence = "is " + member_words(member.state) + ", at " +
                                         member.address + (member.self ? " (this node)" : ""),
                             .since = member.since});
    if (member.role == service::Role::LoadBalancer || known.routes == nullptr) {
        judge_by_role(known, member, made);
        made.served = !swim::is_gone(member.state);
    } else {
        judge_backend(member, add_applications(known, member, made), made);
        if (made.served) add_rollout(known, made.findings);
    }
    if (!swim::is_gone(member.state)) return made;
    made.since = member.since;
    if (member.state == swim::State::Left) {
        made.verdict = "has left the cluster";
        made.problem = {};
        return made;
    }
    // Its applications may live on without it for a while.
    made.verdict = made.served ? "is offline, and still " + made.verdict : "is offline";
    made.problem =
        made.served ? node_stopped_problem(member.name) : machine_offline_problem(member.name);
    return made;
}

/// Explains a URL whose domain is served, but only at other paths. `routes` receive the URL.
std::optional<Explanation> explain_unserved_path(const ExplainSources& known, const RoutesView& all,
                                                 const Subject& sought,
                                                 const std::vector<const RouteRow*>& routes) {
    const auto counts = [&](const RouteRow* route) {
        return routes.empty() || route->listen_port == sought.port.value_or(route->listen_port);
    };
    if (sought.path.empty() || std::ranges::any_of(routes, counts)) return std::nullopt;
    std::set<std::string> sites;
    for (const RouteRow* const route : routes_for(all, {.name = sought.name}, known.table)) {
        if (counts(route)) sites.insert(site_of_row(known.status, all.routes, *route).name);
    }
    if (sites.empty()) return std::nullopt;
    return Explanation{.about = printable(sought.name + sought.path),
                       .verdict = "is not served: the domain has only " + shortened_list(sites)};
}

/// Explains the routes of a domain or an application, and the sites without a backend.
void explain_routes(const ExplainSources& known, const Subject& sought, ExplainView& view) {
    // A site without a backend takes the requests from a wildcard or a path around it.
    RoutesView all{.routes = known.routes->routes};
    for (const VacantRow& row : known.routes->vacant) all.routes.push_back(row.route);
    std::vector<const RouteRow*> routes = routes_for(all, sought, known.table);
    if (auto unserved = explain_unserved_path(known, all, sought, routes))
        return view.explanations.push_back(*std::move(unserved));
    std::set<const RouteRow*> by_path;
    if (!sought.path.empty()) by_path.insert(routes.begin(), routes.end());
    // Most applications are named like their domain, and a path means only one of their sites.
    const bool may_be_name = routes.empty() || sought.path.size() <= 1;
    for (const RouteRow& route : all.routes) {
        const bool is_new = may_be_name && std::ranges::find(routes, &route) == routes.end();
        if (is_new && equal_but_for_case(route.application, sought.name)) routes.push_back(&route);
    }
    const auto is_on_port = [&](const RouteRow* route) {
        return route->listen_port == sought.port;
    };
    if (std::ranges::any_of(routes, is_on_port)) std::erase_if(routes, std::not_fn(is_on_port));
    for (const RouteRow* const route : routes) {
        const Site& site = site_of_row(known.status, all.routes, *route);
        Explanation& made = view.explanations.emplace_back(explain_route(known, *route, site));
        // The rules for the paths of one application are routes with the same name.
        if (!by_path.contains(route) || route->paths.empty()) continue;
        made.findings.push_back(
            {.about = "site", .sentence = "the rules of " + site.name + " apply"});
    }
}

/// Suggests the most similar of all known names.
std::string unknown_words(std::string_view subject, const ExplainSources& known) {
    std::vector<std::string_view> names;
    names.reserve(known.members.members.size());
    for (const MemberRow& member : known.members.members) names.emplace_back(member.name);
    for (const OwnApplication& own : known.own) {
        names.emplace_back(own.name);
        names.insert(names.end(), own.domains.begin(), own.domains.end());
    }
    if (known.routes != nullptr) {
        for (const RouteRow& route : known.routes->routes) {
            names.emplace_back(route.application);
            names.insert(names.end(), route.domains.begin(), route.domains.end());
        }
    }
    std::string words = "'" + std::string(subject) +
                        "' is not known here: no machine, application or domain has this name";
    if (const auto near = nearest(subject, names)) {
        words += "; did you mean '" + std::string(*near) + "'?";
    }
    if (known.routes == nullptr) {
        return words + "; this node is a backend: ask a load balancer, which knows all domains";
    }
    for (const service::Refusal& refusal : known.routes->refusals) {
        if (!refusal.application.empty()) continue;
        return words + "; " + refusal.member_name +
               " may serve it, but that machine's whole announcement is refused: " + refusal.reason;
    }
    return words;
}

}  // namespace

bool ExplainView::served() const {
    const bool has_failed = request && (request->status == 0 || request->status >= 500);
    return !has_failed && std::ranges::any_of(explanations, &Explanation::served);
}

Result<ExplainView> explain(std::string_view subject, const ExplainSources& known) {
    const std::string asked = printable(subject, subject_chars_max);
    const Subject sought = subject_of(asked);
    ExplainView view{.now = known.members.now, .subject = asked};
    for (const MemberRow& member : known.members.members) {
        if (!is_it(sought, member.name, member.address)) continue;
        view.explanations.push_back(explain_machine(known, member));
    }
    for (const OfflineRow& machine : known.members.offline) {
        const bool is_told = find_member_row(known.members, machine.name) != nullptr;
        if (is_told || !is_it(sought, machine.name, machine.address)) continue;
        view.explanations.push_back(explain_offline(machine));
    }
    if (known.routes != nullptr) {
        explain_routes(known, sought, view);
    }
    for (const OwnApplication& own : known.own) {
        const bool is_own = equal_but_for_case(own.name, sought.name) ||
                            std::ranges::any_of(own.domains, [&](const std::string& domain) {
                                return service::covers_host(domain, sought.name);
                            });
        if (is_own) view.explanations.push_back(explain_own(known, own));
    }
    if (view.explanations.empty()) return fail(unknown_words(asked, known));
    return view;
}

std::string explain_json(const ExplainView& view) {
    JsonWriter json;
    json.begin_object();
    json.field("subject", view.subject);
    json.field("served", view.served());
    if (view.request) {
        json.begin_object("request");
        json.field("url", view.request->url);
        if (view.request->status != 0) json.field("status", view.request->status);
        json.field("result", view.request->result);
        json.end_object();
    }
    json.begin_list("explanations");
    for (const Explanation& each : view.explanations) {
        json.begin_object();
        json.field("about", each.about);
        json.field("served", each.served);
        const std::string& fix = each.problem.fix;
        json.field("verdict",
                   fix.empty() ? each.verdict : join_sentences(as_sentence(each.verdict), fix));
        if (each.problem) json.field("code", each.problem.code());
        json.begin_list("findings");
        for (const Finding& finding : each.findings) {
            json.begin_object();
            json.field("about", finding.about);
            json.field("sentence", finding.sentence);
            if (finding.since) json.field("since", rfc3339(*finding.since));
            json.end_object();
        }
        json.end_list();
        json.end_object();
    }
    json.end_list();
    json.end_object();
    return std::move(json).take();
}

std::string explain_text(const ExplainView& view) {
    std::string text;
    for (const Explanation& each : view.explanations) {
        text.append(each.about).append(" ").append(with_age(each.verdict, view.now, each.since));
        if (each.problem) text.append(" [").append(each.problem.code()).append("]");
        if (!each.problem.fix.empty()) text.append("\n  ").append(each.problem.fix);
        text += '\n';
        TextTable table({"WHAT", "SINCE", "WHY"});
        for (const Finding& finding : each.findings) {
            table.add({finding.about == "rollout" ? "proxy" : finding.about,
                       finding.since ? age_text(view.now, *finding.since) : "-", finding.sentence});
        }
        text += table.text(2);
    }
    if (view.request) {
        text += "GET " + view.request->url + " through the proxy: " + view.request->result + "\n";
    }
    return text;
}

}  // namespace scrimp::admin

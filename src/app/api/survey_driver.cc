#include "app/api/survey_driver.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>

#include "admin/judgement/backend_faults.h"
#include "admin/views/survey.h"
#include "app/balancer/balancer.h"
#include "app/cluster/log_text.h"
#include "app/config/sections.h"
#include "runtime/loop/kernel_random.h"
#include "runtime/loop/timer.h"

namespace scrimp::app {
namespace {

std::int64_t whole_microseconds(Duration duration) {
    return std::chrono::duration_cast<std::chrono::microseconds>(duration).count();
}

/// What gossip itself knows of a member: whether its latest ping by UDP was answered.
admin::SurveyRow surveyed_row(const swim::Member& member, service::Role role) {
    const swim::Profile& profile = *member.profile;
    admin::SurveyRow row{.name = shown(profile.name),
                         .address = profile.endpoint.text(),
                         .port = profile.endpoint.port,
                         .role = role,
                         .state = member.state};
    const bool is_blocked =
        member.probed == swim::Probed::Indirectly || member.probed == swim::Probed::Unanswered;
    if (is_blocked) row.pinged = admin::Pinged::Unanswered;
    if (member.probed != swim::Probed::ByPacket) return row;
    row.pinged = admin::Pinged::Answered;
    row.ways.udp_to = row.ways.udp_from = true;
    if (member.round_trip() > Duration{})
        row.round_trip_us = whole_microseconds(member.round_trip());
    return row;
}

void add_facts(admin::SurveyRow& row, const service::NodeFacts& facts) {
    row.version = facts.version;
    row.keys = facts.keys;
    row.seals = facts.seals;
}

void add_answer(admin::SurveyRow& row, const service::Surveyed& found) {
    row.answered = true;
    row.ways = {.udp_to = found.to.packet,
                .udp_from = found.from.packet,
                .tcp_to = found.to.stream,
                .tcp_from = found.from.stream};
    row.round_trip_us = whole_microseconds(found.round_trip);
    row.clock_offset_us = whole_microseconds(found.clock_offset);
    add_facts(row, found.facts);
}

/// The name of the only member at this IP address; empty if there is none, or several.
std::string member_at(std::span<const swim::Member> members, const Endpoint& endpoint) {
    std::string name;
    for (const swim::Member& member : members) {
        if (member.profile->endpoint.ip != endpoint.ip) continue;
        if (!name.empty()) return "";
        name = shown(member.profile->name);
    }
    return name;
}

std::vector<admin::UnreadableRow> unreadable_rows(const ClusterSession& session, Instant now) {
    std::vector<admin::UnreadableRow> rows;
    for (const auto& [peer, last] : session.unreadable()) {
        const Duration age = now - last;
        if (age >= unreadable_keep) continue;
        rows.push_back({.address = peer.from.port == 0 ? peer.from.ip_text() : peer.from.text(),
                        .member = member_at(session.members(), peer.from),
                        .reason = std::string(wire::name_of(peer.reason)),
                        .sentence = unreadable_text(peer, session.envelope()),
                        .times = peer.times,
                        .at = runtime::unix_seconds() -
                              std::chrono::duration_cast<std::chrono::seconds>(age).count()});
    }
    return rows;
}

/// One view of a survey: its text, and whether it shows no problem.
struct Side {
    std::string (*text)(const admin::SurveyView&);
    bool (*is_well)(const admin::SurveyView&, const std::string& key);
};

constexpr std::pair<std::string_view, Side> sides[] = {
    {"reachability",
     {admin::reachability_text, [](const admin::SurveyView& view,
                                   const std::string&) { return admin::hints_of(view).empty(); }}},
    {"rtt",
     {admin::rtt_text,
      [](const admin::SurveyView& view, const std::string&) { return admin::is_timed(view); }}},
    {"keyring", {admin::keys_text, admin::are_keys_shared}}};

/// Adds what no member can answer: who is offline, and which ports of applications are blocked.
admin::SurveyView completed(admin::SurveyView view, const AdminSources& sources) {
    for (const admin::OfflineRow& machine : sources.offline()) view.offline.push_back(machine.name);
    std::vector<admin::FaultRow> faults;
    if (sources.balancer != nullptr) {
        faults = admin::backend_faults(sources.balancer->proxy().rollout().left_out,
                                       sources.balancer->registry().plan().upstreams,
                                       tunnel_network(sources.live.config()));
    } else if (sources.refusals != nullptr) {
        faults = sources.refusals->faults();
    }
    for (const admin::FaultRow& each : faults) {
        if (each.is_blocked) view.blocked_ports.push_back({each.node, each.problem.text()});
    }
    return view;
}

std::string asked_for(const admin::Request& request, const std::string& name) {
    const auto found = request.query.find(name);
    return found == request.query.end() ? "" : found->second;
}

admin::Response answer_of(const admin::SurveyView& all, const admin::Request& request,
                          admin::Format format, const Side& side) {
    admin::SurveyView view = all;
    if (const std::string node = asked_for(request, "node"); !node.empty()) {
        std::erase_if(view.members, [&](const auto& member) { return member.name != node; });
        std::erase_if(view.unreadable, [&](const auto& row) { return row.member != node; });
        std::erase_if(view.blocked_ports, [&](const auto& hint) { return hint.about != node; });
        view.offline.clear();
        if (view.members.empty()) {
            return admin::problem(404, "no online member is called '" + node + "'");
        }
    }
    const bool is_text = format == admin::Format::Text;
    return {.content_type = std::string(is_text ? admin::text_type : admin::json_type),
            .body = is_text ? side.text(view) : admin::survey_json(view),
            .degraded = !side.is_well(view, asked_for(request, "key"))};
}

}  // namespace

SurveyDriver::SurveyDriver(boost::asio::io_context& loop, const std::string& node_name,
                           std::function<ClusterSession*()> session)
    : self_(node_name),
      session_(std::move(session)),
      survey_(runtime::now(), node_name, runtime::kernel_seed()),
      versions_(loop,
                [this](const std::string& member) {
                    if (session_() == nullptr || member == self_) return;
                    session_()->send(member, service::encode_survey(service::SurveyQuestion{self_}),
                                     service::Way::Packet);
                }),
      timer_(loop, [this](Instant now) {
          survey_.handle_deadline(now);
          run_actions();
      }) {}

service::NodeFacts SurveyDriver::own_facts() const {
    const wire::Envelope& envelope = session_()->envelope();
    return {.version = SCRIMP_VERSION,
            .keys = envelope.keys.fingerprints(),
            .seals = wire::seals(envelope)};
}

void SurveyDriver::handle_message(const service::SurveyMessage& message) {
    if (const auto* question = std::get_if<service::SurveyQuestion>(&message)) {
        return answer(*question);
    }
    const auto& found = std::get<service::SurveyAnswer>(message);
    versions_.handle_answer(found);
    survey_.handle_answer(runtime::now(), runtime::unix_time(), found);
    run_actions();
}

void SurveyDriver::answer(const service::SurveyQuestion& question) {
    ClusterSession& session = *session_();
    if (question.asker == self_ || !session.has_living(question.asker)) return;
    if (!limit_.may_answer(runtime::now(), question)) return;
    service::SurveyAnswer answer{.member = self_,
                                 .number = question.number,
                                 .asked_by = question.by,
                                 .clock = runtime::unix_time(),
                                 .facts = own_facts()};
    for (const service::Way by : service::both_ways) {
        answer.by = by;
        session.send(question.asker, service::encode_survey(answer), by);
    }
}

void SurveyDriver::ask(Told told) {
    if (session_() == nullptr) return told({.now = runtime::unix_seconds(), .alone = true});
    waiting_.push_back(std::move(told));
    survey_.handle_wish(runtime::now(), those_to_ask());
    run_actions();
}

/// Leaves out members that announce no role. They run another program, and some of those log an
/// error for each unknown message.
std::vector<std::string> SurveyDriver::those_to_ask() {
    const std::span<const swim::Member> members = session_()->members();
    const std::vector<MemberReadings::Reading> read = readings_.of(members);
    std::vector<std::string> names;
    for (std::size_t i = 0; i < members.size(); ++i) {
        const std::string& name = members[i].profile->name;
        const bool is_asked = name != self_ && !swim::is_gone(members[i].state) &&
                              read[i].role != service::Role::Unknown;
        if (is_asked) names.push_back(name);
    }
    return names;
}

void SurveyDriver::run_actions() {
    while (const auto action = survey_.poll_action()) {
        if (const auto* ask = std::get_if<service::AskMember>(&*action)) {
            session_()->send(ask->member, ask->payload, ask->by);
        } else {
            finish(std::get<service::SurveyEnded>(*action));
        }
    }
    timer_.arm(survey_.next_deadline());
}

void SurveyDriver::finish(const service::SurveyEnded& survey) {
    const admin::SurveyView view = view_of(survey);
    for (const Told& told : std::exchange(waiting_, {})) told(view);
}

admin::SurveyView SurveyDriver::view_of(const service::SurveyEnded& survey) {
    const ClusterSession& session = *session_();
    const std::span<const swim::Member> members = session.members();
    const std::vector<MemberReadings::Reading> read = readings_.of(members);
    const service::NodeFacts own = own_facts();
    const bool is_whole_cluster = read.size() == 1 && read[0].role == service::Role::LoadBalancer;
    admin::SurveyView view{.now = runtime::unix_seconds(),
                           .own_key = own.seals ? own.keys.front() : "",
                           .alone = session.alive_count() <= 1 && !is_whole_cluster,
                           .members = {},
                           .unreadable = unreadable_rows(session, runtime::now())};
    for (std::size_t i = 0; i < members.size(); ++i) {
        if (swim::is_gone(members[i].state)) continue;
        admin::SurveyRow row = surveyed_row(members[i], read[i].role);
        const std::string& name = members[i].profile->name;
        const auto found =
            std::ranges::lower_bound(survey.members, name, {}, &service::Surveyed::member);
        if (name == self_) {
            row.self = true;
            add_facts(row, own);
            view.own_port = row.port;
        } else if (found != survey.members.end() && found->member == name && found->answered) {
            add_answer(row, *found);
        }
        view.members.push_back(std::move(row));
    }
    return view;
}

void add_survey_page(HttpRouter& router, SurveyDriver& surveyor, const AdminSources& sources) {
    router.get_later("/v1/survey", [&surveyor, sources](const admin::Request& request,
                                                        const auto& reply) {
        const Result<admin::Format> format = admin::format_of(request);
        if (!format) return reply->send(admin::problem(400, format.error().message));
        const std::string name = asked_for(request, "view");
        const auto* const side = std::ranges::find_if(
            sides, [&](const auto& each) { return name.empty() || each.first == name; });
        if (side == std::end(sides)) {
            return reply->send(admin::problem(400, "view: must be reachability, rtt or keyring"));
        }
        surveyor.ask(read_only_step(reply, [request, reply, format = *format, side,
                                            sources](const admin::SurveyView& view) {
            reply->send(answer_of(completed(view, sources), request, format, side->second));
        }));
    });
}

}  // namespace scrimp::app

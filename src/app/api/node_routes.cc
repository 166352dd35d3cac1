#include "app/api/routes.h"

#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>

#include "admin/judgement/site_problems.h"
#include "app/api/records_driver.h"
#include "app/api/router.h"
#include "app/backend/backend.h"
#include "app/cluster/log_text.h"
#include "app/tunnel/tunnel_driver.h"
#include "text/json_writer.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

using Reply = std::shared_ptr<runtime::HttpReply>;

constexpr const char* was_read = "the configuration was read again";
constexpr const char* nowhere = "this node is in no cluster yet: its own address is not known";

/// Accepts "10.0.0.5:9999", or "10.0.0.5" with `port` as the default.
Result<Endpoint> read_address(const std::string& text, std::uint16_t port) {
    Result<Endpoint> address = parse_ip(text, port);
    if (!address) address = parse_endpoint(text);
    if (!address || address->is_unspecified()) {
        return fail(
            "'" + text +
            "' is not a node's address: write an IP address, and :PORT if the port is not " +
            std::to_string(port));
    }
    return address;
}

Result<std::vector<Endpoint>> read_addresses(const std::string& body, std::uint16_t port) {
    std::vector<Endpoint> addresses;
    const Result<void> read = read_body(body, [&](Fields& fields) {
        const auto texts = fields.texts("addresses").value_or(std::vector<std::string>());
        if (texts.empty() || texts.size() > joined_max) {
            return fields.refuse("addresses",
                                 "must list 1 to " + std::to_string(joined_max) + " addresses");
        }
        for (const std::string& text : texts) {
            const Result<Endpoint> address = read_address(text, port);
            if (!address) return fields.refuse("addresses", address.error().message);
            const bool is_new = std::ranges::find(addresses, *address) == addresses.end();
            if (is_new) addresses.push_back(*address);
        }
    });
    if (!read) return tl::unexpected(read.error());
    return addresses;
}

/// The push/pulls of one join request, and the client that waits for them.
struct Joining {
    AdminProgress progress;
    std::size_t asked;
    std::size_t under_way = asked;
    std::size_t answered = 0;
    std::string silent{};  ///< Peers that did not answer, with the reasons.

    void take(const swim::PushPullEnded& call) {
        if (call.error.empty()) {
            ++answered;
            progress.report(call.peer.text() + " answered");
        } else {
            silent += "; " + call.peer.text() + ": " + call.error;
        }
        if (--under_way > 0) return;
        progress.finish(answered > 0, std::to_string(answered) + " of " + std::to_string(asked) +
                                          " answered" + silent);
    }
};

void join(const NodeActions& acts, const admin::Request& request, const Reply& reply) {
    const auto addresses = read_addresses(request.body, acts.port);
    if (!addresses) return reply->send(admin::problem(400, addresses.error().message));
    ClusterSession* const session = acts.session();
    if (session == nullptr) return reply->send(admin::problem(409, nowhere));
    const auto joining =
        std::make_shared<Joining>(Joining{AdminProgress(reply), addresses->size()});
    for (const Endpoint& peer : *addresses) {
        acts.syncs.push_pull_with(
            *session, peer, [joining](const swim::PushPullEnded& call) { joining->take(call); });
    }
}

std::string forgotten_text(const std::string& name) {
    return name + " is forgotten: no node lists it as offline or tries to reach it; if it is " +
           "still running, it joins again";
}

/// True for a machine that is offline, or already forgotten by a command that is being repeated.
bool can_forget(const NodeActions& acts, const std::string& name) {
    return acts.misses(name) || acts.records.is_forgotten(name);
}

/// Finishes with `success` once the decision is stored and the balancers serve what follows from
/// it.
void forget(const NodeActions& acts, const std::string& name, const std::string& success,
            const std::shared_ptr<AdminProgress>& progress) {
    acts.records.decide({.kind = service::Decision::Kind::Forgotten, .target = {name}});
    AwaitedChange change{.parts = {acts.records.watch_storage(),
                                   acts.records.spread("", service::Delivery::State::Served)},
                         .done = name + " is forgotten"};
    change.success = [success] { return success; };
    if (acts.deliveries != nullptr) change.parts.push_back(acts.deliveries->watch());
    await_delivery(acts.loop, *progress, std::move(change));
}

void declare_left(const NodeActions& acts, const std::string& name,
                  const std::shared_ptr<AdminProgress>& progress) {
    ClusterSession* const session = acts.session();
    if (session == nullptr) return progress->finish(false, nowhere);
    const Result<void> told = session->force_leave(name);
    if (!told && !can_forget(acts, shown(name)))
        return progress->finish(false, told.error().message);
    forget(acts, shown(name), forgotten_text(shown(name)), progress);
}

/// "; did you mean 'b1'?"
std::string near_member(const ClusterSession& session, const std::string& name) {
    std::vector<std::string_view> known;
    for (const swim::Member& member : session.members()) known.push_back(member.profile->name);
    return suggestion(name, known);
}

/// A member that seems alive is asked first, so that a mistake does not take away its traffic.
void force_leave(const NodeActions& acts, const admin::Request& request, const Reply& reply) {
    std::string name;
    const Result<void> read = read_body(request.body, [&](Fields& fields) {
        name = as_shown(fields.text("node").value_or(""));
        if (name.empty()) fields.refuse("node", "must name a member");
    });
    if (!read) return reply->send(admin::problem(400, read.error().message));
    ClusterSession* const session = acts.session();
    if (session == nullptr) return reply->send(admin::problem(409, nowhere));
    const auto members = session->members();
    // Compares names in the escaped form that the views show.
    const auto member = std::ranges::find(
        members, name, [](const swim::Member& each) { return shown(each.profile->name); });
    const auto progress = std::make_shared<AdminProgress>(reply);
    if (member == members.end()) {
        const Result<void> told = session->force_leave(name);
        if (!told && !can_forget(acts, name)) {
            return progress->finish(false, told.error().message + near_member(*session, name));
        }
        return forget(acts, name, forgotten_text(name), progress);
    }
    name = member->profile->name;
    if (swim::is_gone(member->state)) return declare_left(acts, name, progress);
    progress->report(shown(name) + " is " + std::string(swim::name_of(member->state)) +
                     " according to this node: checking whether it responds");
    const Endpoint at = member->profile->endpoint;
    acts.syncs.push_pull_with(
        *session, at, [acts, name, progress](const swim::PushPullEnded& call) {
            if (call.error.empty()) {
                return progress->finish(
                    false, shown(name) + " is running: it answers at " + call.peer.text() +
                               "; to remove it, run on that machine: scrimplb leave");
            }
            if (!call.silent) {
                return progress->finish(false, call.error + ", so it is not known whether " +
                                                   shown(name) +
                                                   " is running; nothing was changed");
            }
            declare_left(acts, name, progress);
        });
}

/// The most recently revoked peer with this name or tunnel address.
std::optional<service::TunnelPeer> find_revoked(const service::TunnelPeers& peers,
                                                const std::string& typed) {
    std::optional<service::TunnelPeer> latest;
    for (const service::TunnelPeer& peer : peers.records()) {
        if (!peer.is_revoked || peer.key == peers.own().key) continue;
        if (peer.name != typed && peers.address_of(peer).ip_text() != typed) continue;
        if (!latest || peer.version > latest->version) latest = peer;
    }
    return latest;
}

Result<service::TunnelPeer> peer_to_revoke(const NodeActions& acts, const std::string& typed) {
    if (acts.tunnel == nullptr || acts.deliveries == nullptr) {
        return fail(
            "this command must be run on a balancer that has a tunnel. To remove a machine that "
            "does not use the tunnel, run `scrimplb leave` on that machine");
    }
    const service::TunnelPeers& peers = acts.tunnel->peers();
    const std::vector<service::TunnelPeer> found = peers.find(typed);
    if (found.size() == 1) return found.front();
    if (const auto revoked = find_revoked(peers, typed); revoked && found.empty()) return *revoked;
    std::vector<std::string> choices;
    for (const service::TunnelPeer& each : found.empty() ? peers.others() : found) {
        choices.push_back(each.name + " (" + peers.address_of(each).ip_text() + ")");
    }
    return fail((found.empty() ? "no other machine of the tunnel is called '" + typed + "'"
                               : "several machines of the tunnel are called '" + typed + "'") +
                (choices.empty() ? "" : ": name one of " + shortened_list(choices)));
}

/// Has the cluster forget a machine that no balancer reaches any more.
void forget_revoked(const NodeActions& acts, const service::TunnelPeer& peer,
                    const std::shared_ptr<AdminProgress>& progress) {
    const std::string revoked = peer.name + " is revoked";
    const Endpoint address = acts.tunnel->peers().address_of(peer);
    const auto members = acts.session()->members();
    const auto member = std::ranges::find(
        members, peer.name, [](const swim::Member& each) { return shown(each.profile->name); });
    if (member != members.end()) {
        const swim::Profile found = *member->profile;
        // It is in a private network too, or was set up anew.
        if (found.endpoint.ip != address.ip) {
            return progress->finish(
                true, revoked + " at " + address.ip_text() + ", but is still a cluster member at " +
                          found.endpoint.text() + " until you run `scrimplb leave` on it");
        }
        (void)acts.session()->force_leave(found.name);
    }
    forget(acts, peer.name,
           revoked +
               ": it is out of the tunnel and the cluster, and needs a new invitation to rejoin. "
               "It still has the gossip key: if you do not trust the machine, rotate the key as "
               "described in security.md",
           progress);
}

void revoke(const NodeActions& acts, const admin::Request& request, const Reply& reply) {
    std::string name;
    const Result<void> read = read_body(request.body, [&](Fields& fields) {
        name = as_shown(fields.trimmed_text("node").value_or(""));
        if (name.empty()) fields.refuse("node", "must name a machine");
    });
    if (!read) return reply->send(admin::problem(400, read.error().message));
    if (acts.session() == nullptr) return reply->send(admin::problem(409, nowhere));
    const auto progress = std::make_shared<AdminProgress>(reply);
    const Result<service::TunnelPeer> peer = peer_to_revoke(acts, name);
    if (!peer) return progress->finish(false, peer.error().message);
    acts.tunnel->revoke(*peer, [&acts, peer = *peer, progress](const TunnelDriver::Revoked& end) {
        const std::string revoked = peer.name + " is revoked, but ";
        if (!end.fault.empty()) return progress->finish(false, revoked + end.fault);
        for (const std::string& balancer : end.silent) {
            const std::string late =
                balancer +
                " does not respond, and will apply the revocation when it is back online";
            if (acts.session()->has_living(balancer))
                return progress->finish(false, revoked + late);
            progress->report(late);
        }
        forget_revoked(acts, peer, progress);
    });
}

/// Waits for all that this node has read from its files. A balancer with applications is among
/// those that its reports ask.
AwaitedChange own_change(const NodeActions& acts, service::DeliveryScope scope, std::string done,
                         bool is_dry_run = false) {
    return {.parts = {acts.refusals != nullptr ? acts.refusals->watch(std::move(scope), is_dry_run)
                                               : acts.deliveries->watch()},
            .done = std::move(done),
            .timeout =
                acts.deliveries != nullptr ? rollout_watched_longest : balancers_awaited_longest};
}

/// False on a backend that has not joined yet, whose change is not served anywhere.
bool knows_balancer(const NodeActions& acts) {
    return acts.refusals == nullptr || acts.refusals->knows_balancer();
}

/// Access rules of a balancer or of other backends may apply instead of ours.
std::string reloaded_text(const NodeActions& acts) {
    const BalancerReports* const reports = acts.refusals;
    if (reports != nullptr) {
        std::vector<std::string> notes;
        for (const Problem& each : reports->replaced_guards()) notes.push_back(each.text());
        for (const service::Refusal& each : reports->refusals()) {
            notes.push_back(admin::own_refusal_problem(each).text());
        }
        for (const Problem& each : acts.option_problems()) notes.push_back(each.text());
        if (!notes.empty()) return std::string(was_read) + "; " + notes.front();
    }
    return std::string(was_read) + (knows_balancer(acts) ? ", and is in force" : "");
}

void reload(const NodeActions& acts, const admin::Request& request, const Reply& reply) {
    bool waits = true;
    std::optional<Duration> timeout;
    const Result<void> valid = read_body(request.body, [&](Fields& fields) {
        waits = fields.flag("wait").value_or(true);
        timeout = fields.duration("timeout", step_timeout_min, step_timeout_max);
    });
    if (!valid) return reply->send(admin::problem(400, valid.error().message));
    acts.reload([&acts, waits, timeout, progress = AdminProgress(reply)](const auto& read) mutable {
        if (!read) return progress.finish(false, read.error().message);
        for (const std::string& sentence : *read) progress.report(sentence);
        if (!waits) return progress.finish(true, was_read);
        AwaitedChange change = own_change(acts, std::nullopt, was_read);
        change.success = [&acts] { return reloaded_text(acts); };
        change.timeout = timeout.value_or(change.timeout);
        await_delivery(acts.loop, progress, std::move(change));
    });
}

void await_own_change(const NodeActions& acts, const admin::Request& request, const Reply& reply) {
    service::DeliveryScope scope;
    bool is_dry_run = false;
    std::optional<Duration> timeout;
    const Result<void> valid = read_body(request.body, [&](Fields& fields) {
        scope = fields.texts("applications");
        is_dry_run = fields.flag("dry_run").value_or(false);
        timeout = fields.duration("timeout", step_timeout_min, step_timeout_max);
    });
    if (!valid) return reply->send(admin::problem(400, valid.error().message));
    AwaitedChange change = own_change(acts, scope, "this machine has the change", is_dry_run);
    change.success = [&acts] {
        return knows_balancer(acts) ? "the change is served" : "the change is not served yet";
    };
    change.says_kept = false;
    change.timeout = timeout.value_or(change.timeout);
    AdminProgress progress(reply);
    if (acts.backend != nullptr && !is_dry_run) {
        for (const std::string& line :
             acts.backend->earlier_balancers().warnings(acts.backend->applications(), scope))
            progress.report(line);
    }
    await_delivery(acts.loop, progress, std::move(change));
}

admin::Response name_page(const ClusterSession* session) {
    if (session == nullptr) return admin::problem(409, nowhere);
    return {.body = json_text(struct_json(session->name_status())) + "\n"};
}

}  // namespace

void add_node_pages(HttpRouter& router, NodeActions acts) {
    const auto shared = std::make_shared<const NodeActions>(std::move(acts));
    router.get("/v1/name",
               [shared](const admin::Request&) { return name_page(shared->session()); });
    router.post("/v1/name", [shared](const admin::Request&, const Reply& reply) {
        ClusterSession* const session = shared->session();
        if (session != nullptr) session->keep_name();
        reply->send(name_page(session));
    });
    router.post("/v1/leave", [shared](const auto&, const Reply& reply) { shared->leave(reply); });
    router.post("/v1/join", [shared](const admin::Request& request, const Reply& reply) {
        join(*shared, request, reply);
    });
    router.post("/v1/force-leave", [shared](const admin::Request& request, const Reply& reply) {
        force_leave(*shared, request, reply);
    });
    router.post("/v1/revoke", [shared](const admin::Request& request, const Reply& reply) {
        revoke(*shared, request, reply);
    });
    router.post("/v1/reload", [shared](const admin::Request& request, const Reply& reply) {
        reload(*shared, request, reply);
    });
    router.post("/v1/served", [shared](const admin::Request& request, const Reply& reply) {
        await_own_change(*shared, request, reply);
    });
}

}  // namespace scrimp::app

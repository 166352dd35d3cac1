#include "app/daemon/running_node.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "app/cluster/grant.h"
#include "app/cluster/invitations.h"
#include "app/config/made_name.h"
#include "app/config/sections.h"
#include "app/state/state_directory.h"
#include "runtime/host/retried_writes.h"
#include "service/routing/stored_routing.h"

namespace scrimp::app {

RunningNode::RunningNode(boost::asio::io_context& loop, const Config& config, Lifecycle& lifecycle,
                         std::function<void()> run_actions)
    : loop_(loop),
      config_(config),
      lifecycle_(lifecycle),
      run_actions_(std::move(run_actions)),
      files_(loop, "the disk with " + config.state_dir, "a restart would lose the latest state"),
      snapshot_(
          loop, files_, config.state_dir, config.state_name(),
          [this] { return members_to_remember(); }, [this] { return routing_to_remember(); },
          config.cluster_fingerprint()),
      status_(loop, [this] { return status(); }),
      live_(loop, config, [this](const Config& changed) { apply(changed); }),
      peers_{.survey = SurveyDriver(loop, config.node_name, [this] { return session(); }),
             .offline = OfflineDriver(loop, files_, config.state_dir, config.state_name()),
             .balancers = service::BalancerList(config.load_balancer ? config.node_name : ""),
             .calls = runtime::PeerCalls(loop, config.node_name, sender()),
             .decisions = DecisionsFile(files_, config.state_dir, config.state_name())} {}

Result<void> RunningNode::configure() {
    const Result<bool> announced = announcer_.update(config_, nullptr);
    if (!announced) return tl::unexpected(announced.error());
    if (!config_.providers.empty()) {
        auto store = providers::open_chain(config_.providers, loop_);
        if (!store) return fail(config_.path + ": " + store.error().message);
        cluster_.store = *std::move(store);
    }
    if (config_.load_balancer && cluster_.store && cluster_.store->publishes()) {
        cluster_.publisher.emplace(*cluster_.store);
    }
    auto advertised_address = AdvertisedAddress::open(loop_, config_);
    if (!advertised_address) return tl::unexpected(advertised_address.error());
    cluster_.address = *std::move(advertised_address);
    return {};
}

Result<void> RunningNode::start() {
    // While the tunnel is down the node runs, and says so.
    auto gossip = runtime::GossipDriver::open(loop_, config_.bind, config_.has_only_tunnel());
    if (!gossip) return tl::unexpected(gossip.error());
    cluster_.gossip = *std::move(gossip);
    report_deleted_files(config_.state_dir, config_.state_name());
    if (const auto name = read_made_name(config_.state_dir, config_.state_name());
        !name.fault.empty())
        runtime::log_warning(name.fault + "; the node uses the host's name");
    cluster_.remembered = snapshot_.load();
    const service::RoutingMemory routing = snapshot_.take_routing();
    // A backend finds its cluster by its seeds. A balancer must let itself be found.
    if (!config_.load_balancer && cluster_.store) {
        cluster_.gossip->ignore(snapshot_.former_members());
    }
    members_.subscribe([this](const auto& event) { peers_.calls.handle_event(event); });
    // Before the balancer, which may forget what the member announced.
    members_.subscribe([this](const auto& event) { peers_.offline.handle_event(event); });
    if (config_.tunnel) {
        if (Result<void> started = start_tunnel(); !started) return started;
    }
    if (config_.load_balancer) {
        if (Result<void> started = start_balancer(routing); !started) return started;
    }
    if (config_.has_applications) start_backend();
    start_records();
    start_options(routing);
    if (backend()) serving_.refusals->remember(peers_.offline.absent_balancers());
    if (!config_.load_balancer) {
        for (const auto& each : cluster_.remembered.value_or(Members())) {
            announcer_.go_balancers().remember(each.member_name, each.metadata);
        }
        members_.subscribe([this](const auto& event) {
            if (announcer_.go_balancers().handle_event(event)) announce();
        });
    }
    peers_.acme = make_acme_driver(loop_, config_, sender());
    members_.subscribe([this](const auto& event) { peers_.acme->handle_event(event); });
    members_.subscribe([this](const auto&) {
        snapshot_.touch();
        status_.touch();
        if (cluster_.seeding) cluster_.seeding->driver().handle_lonely(session()->lonely());
    });
    open_api();
    record_files();
    status_.touch();
    cluster_.address->find(cluster_.gossip->bound().port, [this](const OwnAddress& own) {
        lifecycle_.handle_address(own);
        run_actions_();
    });
    return {};
}

Result<void> RunningNode::start_tunnel() {
    auto opened = TunnelDriver::open(loop_, {live_, files_, *cluster_.gossip, peers_.calls});
    if (!opened) return tl::unexpected(opened.error());
    cluster_.tunnel = *std::move(opened);
    announcer_.set_tunnel(tunnel());
    members_.subscribe([this](const auto& event) { tunnel()->handle_event(event); });
    return {};
}

/// The applications on another balancer's machine may be reached only through the tunnel.
swim::MemberEvent RunningNode::as_routed(swim::MemberEvent event) const {
    const Endpoint& announced = event.member.profile->endpoint;
    if (tunnel() == nullptr || tunnel()->route_to(announced) == announced) return event;
    auto routed = std::make_shared<swim::Profile>(*event.member.profile);
    routed->endpoint = tunnel()->route_to(announced);
    event.member.profile = std::move(routed);
    return event;
}

Result<void> RunningNode::start_balancer(const service::RoutingMemory& routing) {
    std::optional<Members> routed = cluster_.remembered;
    if (routed && tunnel()) {
        for (auto& each : *routed) each.endpoint = tunnel()->route_to(each.endpoint);
    }
    auto opened =
        Balancer::open(loop_, files_, config_, routed, budget_, routing, snapshot_.written_at());
    if (!opened) return tl::unexpected(opened.error());
    balancing_.balancer = *std::move(opened);
    balancing_.hold_gate = std::make_unique<HoldGateDriver>(
        loop_, balancer()->registry(),
        [this] { return balancer()->connection_limit().limits().low.has_value(); },
        hold_socket_of(config_));
    balancing_.reports = std::make_unique<BackendReports>(
        *routes(), balancer()->proxy(), *deliveries(), peers_.calls, tunnel_network(config_),
        balancing_.hold_gate->is_listening(),
        std::bind_front(&LockoutDriver::sweep, &balancer()->lockouts()));
    balancing_.certificates = std::make_unique<SiteCertificates>(
        loop_, files_, config_, balancer()->proxy(), balancer()->registry(), budget_,
        ChallengeHooks{
            .add = [this](const auto& challenge,
                          auto settled) { peers_.acme->add(challenge, std::move(settled)); },
            .remove = [this](const auto& token) { peers_.acme->remove(token); }});
    balancer()->listeners().sites_changed = [this] {
        balancing_.certificates->update();
        if (balancing_.reach) balancing_.reach->touch();
        if (balancing_.history) balancing_.history->handle_table();
    };
    const auto update_rules = [this] {
        snapshot_.handle_rules(balancer()->registry().facts().ledger.revision());
    };
    deliveries()->set_rule_store({.delivery =
                                      [this, update_rules] {
                                          update_rules();
                                          return snapshot_.rules_delivery();
                                      },
                                  .retry = [this] { snapshot_.retry(); },
                                  .flush = [this] { return snapshot_.flush(); }});
    snapshot_.set_rules_listener([this] { balancer()->handle_moved(); });
    members_.subscribe([this](const auto& event) { routes()->handle_event(as_routed(event)); });
    if (!identity_of(config_).empty()) {
        balancing_.entrance = std::make_unique<EntranceDriver>(
            loop_, EntranceDriver::Parts{live_, *routes(), balancer()->proxy(),
                                         *balancing_.certificates, peers_.balancers, peers_.calls});
    }
    // Our own applications are routed again, but we do not join ourselves.
    if (cluster_.remembered) {
        std::erase_if(*cluster_.remembered, [this](const service::SnapshotMember& each) {
            return each.member_name == config_.node_name;
        });
    }
    balancing_.drain_responder = std::make_unique<DrainResponderDriver>(
        loop_, config_.node_name, balancer()->registry(), [this] { return deliveries()->served(); },
        sender());
    answer_invitations();
    balancer()->listeners().moved = [this, update_rules] {
        update_rules();
        api_.finished_rollout.handle_moved(balancer()->proxy().rollout());
        balancing_.drain_responder->check_served_table();
        balancing_.hold_gate->handle_moved(balancer()->proxy().served_table(),
                                           deliveries()->served());
        balancing_.reports->handle_moved();
        if (peers_.records) peers_.records->touch();
        snapshot_.touch();  // The file includes the members that the balancer keeps.
        if (api_.logins) api_.logins->touch();
        if (balancing_.history) balancing_.history->touch();
        if (balancing_.notifier) balancing_.notifier->touch();
    };
    return {};
}

void RunningNode::answer_invitations() {
    balancing_.names = std::make_unique<UsedNames>();
    members_.subscribe([this](const auto& event) { balancing_.names->handle_event(event); });
    members_.subscribe([this](const auto& event) { peers_.survey.versions().handle_event(event); });
    const auto protocol = invitation_protocol(live_, budget_, [this](const Endpoint& from) {
        std::vector<Endpoint> addresses{endpoint()};
        for (const auto& other : session()->balancers()) addresses.push_back(other->endpoint);
        const auto names =
            balancing_.names->list({.members = session()->members(),
                                    .offline = peers_.offline.rows(),
                                    .absent_balancers = peers_.offline.absent_balancers(),
                                    .vacant_sites = balancer()->registry().plan().vacant,
                                    .tunnel_peers = tunnel() ? &tunnel()->peers() : nullptr,
                                    .is_forgotten = [this](const auto& name) {
                                        return peers_.records->is_forgotten(name);
                                    }});
        return grant_text(live_.config(), addresses, from,
                          tunnel() ? std::optional(tunnel()->offer()) : std::nullopt, names);
    });
    cluster_.gossip->serve(protocol);
    if (tunnel()) tunnel()->serve_invitations(protocol);
}

void RunningNode::start_backend() {
    const auto ask = [this](const std::string& balancer, ByteView question) {
        if (session()) session()->ask_about_us(balancer, question);
    };
    const auto is_forgotten = [this](const std::string& member) {
        return peers_.records->is_forgotten(member);
    };
    const auto entrance = [this](const Endpoint& announced) {
        return tunnel() ? tunnel()->entrance_of(announced) : announced;
    };
    serving_.refusals = std::make_unique<BalancerReports>(
        loop_, peers_.balancers, peers_.calls, BalancerReports::Callbacks{is_forgotten, entrance});
    serving_.backend = std::make_unique<Backend>(
        loop_, files_, config_, Backend::Callbacks{.announce = [this] { announce(); }, .ask = ask});
    members_.subscribe([this](const auto& event) {
        backend()->handle_event(event);
        serving_.refusals->handle_event(event);
    });
    serving_.deployments =
        std::make_unique<DeploymentDriver>(loop_, *backend(), *serving_.refusals, peers_.balancers,
                                           peers_.calls, [this] { return absent_balancers(); });
    members_.subscribe([this](const auto& event) {
        if (event.change == swim::Change::Joined) serving_.deployments->handle_joined();
    });
}

/// What this node remembers of other machines, and exchanges with them.
void RunningNode::start_records() {
    peers_.offline.begin(cluster_.remembered.value_or(Members()), snapshot_.written_at(),
                         [this](const std::string& member) {
                             return balancer() ? served_rows(balancer()->registry(), member)
                                               : std::vector<admin::RouteRow>();
                         });
    if (snapshot_.is_of_other_cluster()) {
        peers_.offline.clear();
        peers_.decisions.save({});
    }
    peers_.records = std::make_unique<RecordsDriver>(
        loop_,
        RecordsDriver::Parts{peers_.calls, peers_.balancers, routes(), deliveries(), peers_.offline,
                             peers_.decisions},
        snapshot_.is_of_other_cluster() ? std::vector<service::Decision>()
                                        : peers_.decisions.load());
    members_.subscribe([this](const auto& event) {
        const bool is_new_balancer = peers_.balancers.handle_event(event);
        peers_.records->handle_event(event, is_new_balancer);
        if (is_new_balancer && peers_.bans) peers_.bans->fetch_soon();
    });
}

void RunningNode::start_options(const service::RoutingMemory& routing) {
    peers_.records->add_changes(routing.records.changes);
    // Before the first join, a snapshot would lack the remembered members.
    const auto store = [this] {
        if (session()) snapshot_.write_soon();
    };
    // A new target must not be announced before its first check. That announcement has the digest.
    const auto announce_digest = [this] {
        if (api_.logins) api_.logins->touch();
        if (session() && !(backend() && backend()->awaits_checks())) announce();
    };
    peers_.options = std::make_unique<OptionsDriver>(
        OptionsDriver::Parts{api_.router, live_, *peers_.records, store, announce_digest},
        routing.file_values);
}

service::RoutingMemory RunningNode::routing_to_remember() const {
    service::RoutingMemory routing =
        balancer() ? routing_memory(balancer()->registry().facts(), balancer()->registry().table())
                   : service::RoutingMemory();
    if (!peers_.options) return routing;
    if (!balancer()) routing.records = peers_.records->changes().records();
    routing.file_values = peers_.options->file_values();
    return routing;
}

void RunningNode::record_files() {
    const auto record = [directory = config_.state_dir, name = config_.state_name()] {
        return record_state_files(directory, name);
    };
    files_.run(record, [this](const Result<void>& written) {
        if (written) return;
        files_.writes().log_failure(written.error().message + "; deleted files cannot be detected");
    });
}

void RunningNode::close() {
    api_.router.close();
    peers_.acme->close();
    balancing_.hold_gate.reset();
}

RunningNode::Members RunningNode::members_to_remember() {
    // The file may be written before the first join, and must then keep the members that it had.
    Members members =
        session() ? session()->members_to_remember() : cluster_.remembered.value_or(Members());
    if (balancer() && backend() && session()) members.push_back(announcer_.as_member(endpoint()));
    if (balancer())
        note_waiting(balancer()->registry().facts(), balancer()->registry().table(), members);
    return members;
}

std::string RunningNode::status() const {
    return status_text(session() ? std::optional(session()->alive_count()) : std::nullopt,
                       balancer() ? balancer()->registry().table().routes.size()
                                  : live_.config().applications.size(),
                       cluster_.publisher ? cluster_.publisher->status(runtime::now()) : "");
}

Listeners RunningNode::listeners() {
    return {.member = [this](const swim::MemberEvent& event) { members_.publish(event); },
            .learned =
                [this](const service::ListLearned& learned) {
                    if (balancer()) routes()->handle_list(learned);
                    snapshot_.touch();
                },
            .drain = [this](const auto& message) { handle_drain(message); },
            .challenge = [this](const auto& message) { peers_.acme->handle_message(message); },
            .survey = [this](const auto& message) { peers_.survey.handle_message(message); },
            .call = [this](const service::PeerCall& call) { peers_.calls.handle_call(call); },
            .joined = [this](const swim::JoinFinished& join) { handle_joined(join); },
            .left = [this] { handle_left(); },
            .called =
                [this](const swim::PushPullEnded& call) {
                    if (call.error.empty() && balancer()) routes()->handle_met();
                    cluster_.syncs.handle_ended(call);
                },
            .named =
                [this](const swim::NameAnswered& answer) {
                    if (balancer()) routes()->handle_name_answered(answer);
                },
            .doubted =
                [this](const swim::Doubted& doubt) {
                    if (balancer()) routes()->handle_doubt(doubt.member.profile->name);
                },
            .name_taken =
                [this](const Endpoint& holder) {
                    lifecycle_.handle_name_taken(runtime::now(), holder);
                    run_actions_();
                },
            .keeps =
                [this](const std::string& member) {
                    return balancer() && balancer()->registry().members().knows(member);
                }};
}

void RunningNode::handle_drain(const service::DrainMessage& message) {
    const auto* const asked = std::get_if<service::ServingQuestion>(&message);
    if (asked && balancing_.drain_responder) balancing_.drain_responder->handle_question(*asked);
    if (asked || !backend()) return;
    backend()->handle_answer(std::get<service::ServingAnswer>(message));
}

void RunningNode::handle_joined(const swim::JoinFinished& join) {
    if (join.reached > 0 && balancer()) routes()->handle_met();
    if (join.reached > 0) {
        // Where a balancer is announced tells more than a seed, which may be typed.
        std::vector<Endpoint> peers;
        for (const auto& balancer : session()->balancers()) peers.push_back(balancer->endpoint);
        std::ranges::copy(cluster_.seeding->tried(), std::back_inserter(peers));
        cluster_.address->handle_peers(std::move(peers));
    }
    cluster_.seeding->driver().handle_joined(join.reached, join.attempted, join.last_error);
}

void RunningNode::handle_left() {
    runtime::log_info("this node has left the cluster");
    runtime::log_debug("left; " + session()->counters_text());
    cluster_.syncs.give_up();
    lifecycle_.handle_left(runtime::now());
    run_actions_();
}

/// Applies the settings that can change while the node runs.
void RunningNode::apply(const Config& config) {
    if (balancer()) balancer()->apply(config);
    peers_.options->handle_files();
    if (balancing_.notifier) balancing_.notifier->touch();
    api_.alerts->handle_config();
    if (serving_.outages) serving_.outages->touch();
    apply_challenges(*peers_.acme, config);
    api_.logins->touch();
    if (session()) session()->set_envelope(config.gossip.envelope);
    const auto applied = [this] {
        announce();
        status_.touch();
    };
    if (backend()) serving_.refusals->expect_announcement();
    backend() ? backend()->apply(config, applied) : applied();
}

/// Announces our applications and their conditions, if they have changed.
void RunningNode::announce() {
    if (api_.exposure) api_.exposure->touch();
    const Result<bool> changed =
        announcer_.update(live_.config(), backend(), peers_.records->changes());
    // The configuration was checked when it was read, so this is unexpected.
    if (!changed) return runtime::log_warning(changed.error().message);
    if (*changed && session()) session()->announce(announcer_.current());
    if (!backend()) return;
    backend()->handle_announced(announcer_.current().metadata);
    serving_.refusals->handle_announced(announcer_.current().metadata, live_.config().applications);
    // The proxy goes on while this node stops, and so do the applications on its machine.
    if (balancer() && !endpoint().is_unspecified() && !lifecycle_.is_stopping()) {
        announcer_.route_locally(live_.config(), *backend(), endpoint(), *routes());
    }
}

std::function<void(const std::string&, ByteView)> RunningNode::sender() {
    return [this](const std::string& member, ByteView payload) {
        if (session()) session()->send(member, payload);
    };
}

}  // namespace scrimp::app

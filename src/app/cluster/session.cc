#include "app/cluster/session.h"

#include <algorithm>
#include <iterator>
#include <utility>
#include <vector>

#include "app/cluster/log_text.h"
#include "app/cluster/public_members.h"
#include "base/machine.h"
#include "base/strings.h"
#include "runtime/loop/kernel_random.h"
#include "runtime/loop/timer.h"
#include "service/application/metadata.h"
#include "service/routing/registry.h"
#include "service/sites/snapshot.h"

namespace scrimp::app {

Result<OwnAnnouncement> make_announcement(service::MetadataCache& cache, const Config& config,
                                          service::AnnouncementExtras extras,
                                          const Weights& weights,
                                          const ChangeApplications& change) {
    std::vector<service::Application> applications = service::with_paths_apart(config.applications);
    if (change) change(applications, extras.conditions);
    for (service::Application& application : applications) {
        const auto said = weights.find(application.name.text());
        if (said != weights.end()) application.weight = said->second;
    }
    const service::Role role =
        config.load_balancer ? service::Role::LoadBalancer : service::Role::Backend;
    extras.permit = config.permit;
    extras.acknowledges = config.load_balancer;  // See service/queries/drain.h.
    extras.is_partial = config.lacks_applications;
    Result<service::EncodedMetadata> encoded =
        cache.encode(role, std::move(applications), std::move(extras));
    if (!encoded) return fail(config.path + ": " + encoded.error().message);
    return OwnAnnouncement{.metadata = std::move(encoded->bytes),
                           .list_text = std::move(encoded->list_text)};
}

namespace {

/// Length of an invalid member name in the log.
constexpr std::size_t name_chars_max = 80;

swim::Config gossip_config(const Config& config, const Endpoint& address) {
    swim::Config gossip = config.gossip;
    gossip.tells_doubts = config.load_balancer;
    gossip.hears_first = !config.load_balancer;  // See service/application/metadata.h.
    accept_neighbours(gossip, address);
    return gossip;
}

service::ExchangeConfig exchange_config(const Config& config) {
    service::ExchangeConfig exchange;
    exchange.self = config.node_name;
    exchange.role = config.load_balancer ? service::Role::LoadBalancer : service::Role::Backend;
    return exchange;
}

}  // namespace

ClusterSession::ClusterSession(boost::asio::io_context& loop, const Config& config,
                               runtime::GossipDriver& gossip, const Endpoint& address,
                               const OwnAnnouncement& own,
                               std::vector<service::SnapshotMember> known,
                               std::uint32_t former_incarnation, runtime::LineBudget& budget,
                               Listeners listeners)
    : config_(config),
      gossip_(gossip),
      budget_(budget),
      repeated_(loop, [this](runtime::LogLevel,
                             const std::string& line) { budget_.info(line, routine_event()); }),
      listeners_(std::move(listeners)),
      isolation_(config.load_balancer),
      node_(runtime::now(), gossip_config(config, address),
            swim::Identity{.name = config.node_name,
                           .advertised = address,
                           .metadata = own.metadata,
                           .former_incarnation = former_incarnation},
            runtime::kernel_nonces(), runtime::kernel_seed()),
      exchange_(runtime::now(), exchange_config(config), runtime::kernel_seed()),
      exchange_driver_(loop, exchange_, exchange_callbacks()),
      unheard_(std::move(known)),
      grace_(loop,
             [this](Instant) {
                 std::ranges::move(unheard_, std::back_inserter(kept_));
                 unheard_.clear();
             }),
      names_(config.node_name, address, config.is_named),
      names_timer_(loop, [this](Instant now) {
          names_.handle_deadline(now);
          run_name_actions();
      }) {
    node_.set_hub(config.node_name, config.load_balancer);
    exchange_.restore(runtime::now(), unheard_);
    exchange_.set_own_list(runtime::now(), own.list_text);
}

void ClusterSession::begin() {
    gossip_.start(node_, [this](Instant, const swim::Action& action) { hear(action); });
}

void ClusterSession::announce(const OwnAnnouncement& own) {
    if (leaving_) return;
    // The list comes first: members request it as soon as they see the new digest.
    exchange_driver_.set_own_list(own.list_text);
    if (const Result<void> taken = gossip_.set_metadata(own.metadata); !taken) {
        runtime::log_warning("cannot announce this node's applications: " + taken.error().message);
    }
    // Gossip is told to members by chance. In a cluster of five, one change in some hundred does
    // not reach the balancer before the next exchange of states.
    for (const auto& balancer : balancers()) (void)gossip_.introduce_to(balancer->name);
}

void ClusterSession::set_envelope(const wire::Envelope& envelope) {
    if (envelope != node_.envelope()) gossip_.set_envelope(envelope);
}

void ClusterSession::send(const std::string& member, ByteView payload, service::Way by) {
    if (leaving_) return;
    (void)(by == service::Way::Packet ? gossip_.send_best_effort(member, payload)
                                      : gossip_.send_reliable(member, payload));
}

void ClusterSession::ask_about_us(const std::string& member, ByteView question) {
    if (leaving_) return;
    (void)gossip_.introduce_to(member);
    send(member, question);
}

void ClusterSession::leave() {
    leaving_ = true;
    exchange_driver_.stop();
    gossip_.leave();
}

runtime::ExchangeCallbacks ClusterSession::exchange_callbacks() {
    return {.broadcast = [this](ByteView payload) { (void)gossip_.broadcast(payload); },
            .send = [this](const std::string& member,
                           ByteView payload) { (void)gossip_.send_reliable(member, payload); },
            .learned =
                [this](const service::ListLearned& learned) {
                    if (!leaving_) listeners_.learned(learned);
                },
            .missing =
                [this](const service::ListMissing& missing) {
                    budget_.warning("the applications of " + shown(missing.member) +
                                    " are not known yet: asked " +
                                    std::to_string(missing.attempts) + " times, " + missing.reason);
                }};
}

void ClusterSession::hear(const swim::Action& action) {
    std::visit(
        Overloaded{
            [this](const swim::MemberEvent& event) { handle_member(event); },
            [this](const swim::Doubted& doubt) {
                if (!leaving_) listeners_.doubted(doubt);
            },
            [this](const swim::UserMessage& message) { handle_message(message.payload); },
            [](const swim::UserState&) {},  // Belongs to programs other than Scrimp LB.
            [this](const swim::NameConflict& conflict) {
                names_.handle_conflict(runtime::now(), conflict);
                run_name_actions();
            },
            [this](const swim::PeerUnreadable& unreadable) {
                budget_.warning(unreadable_text(unreadable, node_.envelope()));
            },
            [this](const swim::PacketsBlocked& blocked) { budget_.warning(blocked_text(blocked)); },
            [this](const swim::AnnouncementRefused& refused) {
                budget_.warning("refused: " + printable(refused.name, name_chars_max) +
                                ": the node " + refused.reason);
            },
            [this](const swim::JoinFinished& join) { handle_joined(join); },
            [this](const swim::PushPullEnded& sync) {
                if (!leaving_) listeners_.called(sync);
            },
            [this](const swim::NameAnswered& answer) {
                names_.handle_answer(runtime::now(), answer);
                run_name_actions();
                if (!leaving_) listeners_.named(answer);
            },
            [this](const swim::LeaveFinished&) { listeners_.left(); },
            [](const auto&) {}},  // Handled by the driver.
        action);
}

void ClusterSession::handle_message(ByteView payload) {
    if (leaving_) return;
    if (const auto call = service::decode_call(payload)) return listeners_.call(*call);
    if (const auto drain = service::decode_drain(payload)) {
        return listeners_.drain(*drain);
    }
    if (const auto challenge = service::decode_challenge(payload)) {
        return listeners_.challenge(*challenge);
    }
    if (const auto survey = service::decode_survey(payload)) return listeners_.survey(*survey);
    exchange_driver_.handle_message(payload);
}

void ClusterSession::handle_member(const swim::MemberEvent& event) {
    const swim::Profile& profile = *event.member.profile;
    names_.handle_event(runtime::now(), event);
    if (profile.name == config_.node_name) return;
    const service::Role role = service::role_of(profile.metadata);
    log_member(event, role);
    // Backends at home may reach nobody but the balancers.
    node_.set_hub(profile.name, role == service::Role::LoadBalancer);
    if (leaving_) return;
    if (!std::exchange(met_, true)) grace_.arm(runtime::now() + service::confirmation_grace);
    const auto is_it = [&](const auto& known) { return known.member_name == profile.name; };
    std::erase_if(unheard_, is_it);
    std::erase_if(kept_, [&](const auto& known) {
        return is_it(known) || !listeners_.keeps(known.member_name);
    });
    if (event.change == swim::Change::Failed && listeners_.keeps(profile.name)) {
        kept_.push_back(remember(profile));
    }
    isolation_.handle_event(event.change, profile.name, role);
    // The exchange may already have the member's list, so it comes second.
    listeners_.member(event);
    exchange_driver_.handle_event(event);
}

void ClusterSession::log_member(const swim::MemberEvent& event, service::Role role) {
    const swim::Profile& profile = *event.member.profile;
    const std::string line = "member " + std::string(swim::name_of(event.change)) + ": " +
                             member_text(profile) + " (" + std::string(service::name_of(role)) +
                             ")";
    const bool may_repeat = event.change == swim::Change::Updated ||
                            event.change == swim::Change::Suspected ||
                            event.change == swim::Change::Recovered;
    if (may_repeat)
        return repeated_.report(runtime::now(), profile.name, runtime::LogLevel::Info, line);
    budget_.info(line, {{"kind", "member"},
                        {"outcome", std::string(swim::name_of(event.change))},
                        {"member", shown(profile.name)},
                        {"role", std::string(service::name_of(role))}});
}

void ClusterSession::handle_joined(const swim::JoinFinished& join) {
    if (join.reached > 0) {
        const std::string line = "joined through " + std::to_string(join.reached) + " of " +
                                 std::to_string(join.attempted) + " seeds";
        // While the node is isolated, it joins again and again, and the `waiting` callback of
        // Seeding logs that.
        isolation_.lonely() ? runtime::log_debug(line) : runtime::log_info(line);
    }
    if (!leaving_) listeners_.joined(join);
}

std::vector<std::shared_ptr<const swim::Profile>> ClusterSession::balancers() const {
    std::vector<std::shared_ptr<const swim::Profile>> found;
    for (const swim::Member& member : node_.members()) {
        const swim::Profile& profile = *member.profile;
        if (swim::is_gone(member.state) || profile.name == config_.node_name) continue;
        if (service::role_of(profile.metadata) != service::Role::LoadBalancer) continue;
        found.push_back(member.profile);
    }
    return found;
}

bool ClusterSession::has_living(const std::string& name) const {
    const std::span<const swim::Member> members = node_.members();
    const auto found = std::ranges::lower_bound(
        members, name, {},
        [](const swim::Member& member) -> const std::string& { return member.profile->name; });
    return found != members.end() && found->profile->name == name && !swim::is_gone(found->state);
}

std::vector<service::SnapshotMember> ClusterSession::members_to_remember() const {
    std::vector<service::SnapshotMember> others = unheard_;
    std::ranges::copy_if(kept_, std::back_inserter(others),
                         [this](const auto& known) { return listeners_.keeps(known.member_name); });
    for (const swim::Member& member : node_.members()) {
        const swim::Profile& profile = *member.profile;
        if (swim::is_gone(member.state) || profile.name == config_.node_name) continue;
        others.push_back(remember(profile));
    }
    return others;
}

service::SnapshotMember ClusterSession::remember(const swim::Profile& profile) const {
    service::SnapshotMember member{profile.name, profile.endpoint, profile.metadata, {}};
    member.list_text = exchange_.list_of(profile.name);
    return member;
}

std::string ClusterSession::counters_text() const {
    const swim::Stats& stats = node_.stats();
    const service::ExchangeStats& exchange = exchange_.stats();
    std::string line = "packets received " + std::to_string(stats.packets_received) + ", sent " +
                       std::to_string(stats.packets_sent) + ", bytes received " +
                       std::to_string(stats.bytes_received) + ", sent " +
                       std::to_string(stats.bytes_sent) + ", questions received " +
                       std::to_string(exchange.questions_received) + ", sent " +
                       std::to_string(exchange.questions_sent) + ", broadcasts sent " +
                       std::to_string(exchange.broadcasts_sent) + ", answers sent " +
                       std::to_string(exchange.answers_sent) + ", lists learned " +
                       std::to_string(exchange.lists_learned) + ", messages ignored " +
                       std::to_string(exchange.ignored) + ", refused";
    std::uint64_t refused = 0;
    for (std::size_t i = 0; i < stats.refused.size(); ++i) {
        if (stats.refused[i] == 0) continue;
        refused += stats.refused[i];
        line += " " + std::string(wire::name_of(static_cast<wire::Reason>(i))) + " " +
                std::to_string(stats.refused[i]);
    }
    return refused == 0 ? line + " 0" : line;
}

Problem ClusterSession::name_conflict() const {
    const swim::NameConflict* const conflict = names_.standing();
    return conflict == nullptr ? Problem{} : conflict_problem(*conflict, config_.node_name);
}

void ClusterSession::run_name_actions() {
    if (leaving_) return;
    while (const auto action = names_.poll_action()) perform(*action);
    names_timer_.arm(names_.next_deadline());
}

void ClusterSession::perform(const NameAction& action) {
    std::visit(
        Overloaded{
            [this](const AskForName& ask) { ask_name(ask.name, ask.endpoint); },
            [this](const SyncWithNamesake& meet) { (void)push_pull_with(meet.endpoint); },
            [this](const SyncWithMember&) { hear_again(); },
            [this](const ReportConflict& told) {
                const std::string text =
                    "name conflict: " + conflict_problem(told.conflict, config_.node_name).text();
                const bool is_ours = told.conflict.existing.profile->name == config_.node_name;
                is_ours ? runtime::log_error(text) : budget_.warning(text);
            },
            [this](const TakeOtherName& way) { listeners_.name_taken(way.holder); }},
        action);
}

void ClusterSession::hear_again() {
    const auto other = std::ranges::find_if(node_.members(), [this](const swim::Member& member) {
        return member.state == swim::State::Alive && member.profile->name != config_.node_name;
    });
    if (other != node_.members().end()) (void)push_pull_with(other->profile->endpoint);
}

void Isolation::handle_event(swim::Change change, const std::string& name, service::Role role) {
    if (const auto known = alive_.find(name); known != alive_.end()) {
        if (known->second == service::Role::LoadBalancer) --balancers_;
        alive_.erase(known);
    }
    if (change == swim::Change::Left || change == swim::Change::Failed) return;
    alive_.emplace(name, role);
    if (role == service::Role::LoadBalancer) ++balancers_;
}

bool Isolation::lonely() const {
    if (load_balancer_) return alive_.empty();
    return balancers_ == 0;
}

void PendingSyncs::push_pull_with(ClusterSession& session, const Endpoint& peer, Ended ended) {
    const auto place = waiting_.emplace(peer, std::move(ended));
    const Result<void> begun = session.push_pull_with(peer);
    if (!begun) waiting_.extract(place).mapped()({peer, begun.error().message});
}

void PendingSyncs::handle_ended(const swim::PushPullEnded& sync) {
    if (const auto waiting = waiting_.extract(sync.peer)) waiting.mapped()(sync);
}

void PendingSyncs::give_up() {
    for (const auto& [peer, ended] : std::exchange(waiting_, {})) {
        ended({peer, "this node has left the cluster meanwhile"});
    }
}

}  // namespace scrimp::app

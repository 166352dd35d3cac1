// A session of this node in the cluster, under one address: the gossip node, the exchange of
// application lists, and the known members. A change of address ends the session and begins another
// one in the same process.
//
//   member events ─► log, isolation, exchange ─► Listeners
//   user messages ─► exchange ─► questions and answers ─► node; received lists ─► Listeners
//                 └► drains, challenges, surveys, calls ─► Listeners
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include <boost/asio/io_context.hpp>

#include "app/cluster/name_conflicts.h"
#include "app/config/config.h"
#include "app/state/state_files.h"
#include "base/bytes.h"
#include "base/endpoint.h"
#include "problems/problem.h"
#include "runtime/drivers/exchange_driver.h"
#include "runtime/gossip/gossip_driver.h"
#include "runtime/host/log.h"
#include "service/application/conditions.h"
#include "service/application/metadata.h"
#include "service/application/metadata_cache.h"
#include "service/queries/acme.h"
#include "service/queries/calls.h"
#include "service/queries/drain.h"
#include "service/queries/exchange.h"
#include "service/queries/survey.h"
#include "swim/node.h"
#include "swim/types.h"

namespace scrimp::app {

// The announcement of this node: its role and, on a backend, its applications with their
// conditions. They are in the metadata; a list too long for it is served by the exchange.

struct OwnAnnouncement {
    Bytes metadata;
    std::string list_text;  ///< Empty: the metadata is complete.
    friend bool operator==(const OwnAnnouncement&, const OwnAnnouncement&) = default;
};

/// Makes the configured applications into those that are announced.
using ChangeApplications =
    std::function<void(std::vector<service::Application>&, service::Conditions&)>;

/// `extras` get what the configuration says. `weights`: set by the operator, instead of the
/// configured ones. Fails if the list is longer than balancers accept; the error names the
/// configuration file.
[[nodiscard]] Result<OwnAnnouncement> make_announcement(service::MetadataCache& cache,
                                                        const Config& config,
                                                        service::AnnouncementExtras extras,
                                                        const Weights& weights = {},
                                                        const ChangeApplications& change = nullptr);

/// Tracks the roles of the other live members, to detect that this node is isolated.
class Isolation {
  public:
    explicit Isolation(bool load_balancer) : load_balancer_(load_balancer) {}

    void handle_event(swim::Change change, const std::string& name, service::Role role);

    /// True if no other member is alive or, on a backend, no load balancer is. A member of unknown
    /// role counts as a member, but not as a load balancer.
    [[nodiscard]] bool lonely() const;

  private:
    bool load_balancer_;
    std::map<std::string, service::Role> alive_;
    std::size_t balancers_ = 0;
};

/// Callbacks of a session. After leave() only `left` is called.
struct Listeners {
    std::function<void(const swim::MemberEvent&)> member;
    std::function<void(const service::ListLearned&)> learned;
    std::function<void(const service::DrainMessage&)> drain;
    std::function<void(const service::ChallengeMessage&)> challenge =
        [](const service::ChallengeMessage&) {};
    std::function<void(const service::SurveyMessage&)> survey = [](const service::SurveyMessage&) {
    };
    std::function<void(const service::PeerCall&)> call = [](const service::PeerCall&) {};
    std::function<void(const swim::JoinFinished&)> joined;
    std::function<void()> left;
    std::function<void(const swim::PushPullEnded&)> called = [](const swim::PushPullEnded&) {};
    std::function<void(const swim::NameAnswered&)> named = [](const swim::NameAnswered&) {};
    /// Only on a balancer.
    std::function<void(const swim::Doubted&)> doubted = [](const swim::Doubted&) {};
    /// The name of this node belongs to a member at `holder`: it needs another one.
    std::function<void(const Endpoint& holder)> name_taken = [](const Endpoint&) {};
    /// Whether the registry of this node's balancer still has a member that the cluster considers
    /// dead.
    std::function<bool(const std::string& member)> keeps = [](const std::string&) { return false; };
};

class ClusterSession {
  public:
    /// `config`, `gossip` and `budget`, which limits log lines that peers can cause, must outlive
    /// this object. `known`: members from the snapshot of the previous run. `former_incarnation`:
    /// that of the previous session, 0 if there was none.
    ClusterSession(boost::asio::io_context& loop, const Config& config,
                   runtime::GossipDriver& gossip, const Endpoint& address,
                   const OwnAnnouncement& own, std::vector<service::SnapshotMember> known,
                   std::uint32_t former_incarnation, runtime::LineBudget& budget,
                   Listeners listeners);

    /// Starts gossip. Listeners may be called before it returns.
    void begin();
    /// Announces changed applications.
    void announce(const OwnAnnouncement& own);
    /// Changes the encryption keys and settings.
    void set_envelope(const wire::Envelope& envelope);
    /// Sends to one member. Errors are ignored.
    void send(const std::string& member, ByteView payload) {
        send(member, payload, service::Way::Stream);
    }
    void send(const std::string& member, ByteView payload, service::Way by);
    /// Sends a question about this node's announcement to one member, after the announcement
    /// itself.
    void ask_about_us(const std::string& member, ByteView question);
    /// See swim::Node for both; `called` gets the result of push_pull_with().
    [[nodiscard]] Result<void> push_pull_with(const Endpoint& peer) {
        return gossip_.push_pull_with(peer);
    }
    [[nodiscard]] Result<void> force_leave(const std::string& name) {
        return gossip_.force_leave(name);
    }
    /// See swim::Node::ask_name; `named` gets the answer.
    void ask_name(const std::string& member, const Endpoint& endpoint) {
        if (!leaving_) gossip_.ask_name(member, endpoint);
    }
    /// Leaves the cluster; `left` is called when that is done.
    void leave();

    /// See NameConflicts::keep_name().
    void keep_name() { names_.keep_name(); }
    [[nodiscard]] NameStatus name_status() const { return names_.status(); }
    [[nodiscard]] const Endpoint& own_address() const { return node_.self().profile->endpoint; }
    [[nodiscard]] std::uint32_t incarnation() const { return node_.self().incarnation; }
    [[nodiscard]] bool lonely() const { return isolation_.lonely(); }
    /// Members that are neither dead nor left, including this node.
    [[nodiscard]] std::size_t alive_count() const { return node_.alive_count(); }
    /// What living load balancers announce, this node left out.
    [[nodiscard]] std::vector<std::shared_ptr<const swim::Profile>> balancers() const;
    /// Whether a member of that name is neither dead nor left.
    [[nodiscard]] bool has_living(const std::string& name) const;
    /// All known members including this node, sorted by name. Valid until the loop continues.
    [[nodiscard]] std::span<const swim::Member> members() const { return node_.members(); }
    [[nodiscard]] const wire::Envelope& envelope() const { return node_.envelope(); }
    [[nodiscard]] std::vector<swim::HeardUnreadable> unreadable() const {
        return node_.unreadable();
    }
    /// Members for the snapshot: the live ones, those of the previous run that gossip has not
    /// mentioned yet, and dead ones that the balancer's registry still has, since their
    /// applications may be alive.
    [[nodiscard]] std::vector<service::SnapshotMember> members_to_remember() const;
    /// Counters of this session.
    [[nodiscard]] const swim::Stats& gossip_stats() const { return node_.stats(); }
    /// Number of announced application lists that could not be fetched yet.
    [[nodiscard]] std::size_t missing_lists() const { return exchange_.missing(); }
    /// The counters as text, for the last line of the log.
    [[nodiscard]] std::string counters_text() const;
    /// Returns a problem while two nodes have the same name.
    [[nodiscard]] Problem name_conflict() const;

  private:
    [[nodiscard]] runtime::ExchangeCallbacks exchange_callbacks();
    void hear(const swim::Action& action);
    void handle_message(ByteView payload);
    void handle_member(const swim::MemberEvent& event);
    void log_member(const swim::MemberEvent& event, service::Role role);
    void handle_joined(const swim::JoinFinished& join);
    void run_name_actions();
    void perform(const NameAction& action);
    void hear_again();
    [[nodiscard]] service::SnapshotMember remember(const swim::Profile& profile) const;

    const Config& config_;
    runtime::GossipDriver& gossip_;
    runtime::LineBudget& budget_;
    runtime::RepeatedLines repeated_;  ///< About members that change again and again.
    Listeners listeners_;
    Isolation isolation_;
    swim::Node node_;
    service::Exchange exchange_;
    runtime::ExchangeDriver exchange_driver_;
    /// From the previous run. Kept until gossip mentions them, or until `grace_` expires.
    std::vector<service::SnapshotMember> unheard_;
    /// Members that are dead, or that gossip never mentioned. Only those for which `keeps` returns
    /// true are remembered.
    std::vector<service::SnapshotMember> kept_;
    runtime::DeadlineTimer grace_;
    NameConflicts names_;
    runtime::DeadlineTimer names_timer_;
    bool met_ = false;
    bool leaving_ = false;
};

/// Callbacks for the results of ClusterSession::push_pull_with(), by address.
class PendingSyncs {
  public:
    using Ended = std::function<void(const swim::PushPullEnded&)>;

    /// `ended` is called once, perhaps before this returns.
    void push_pull_with(ClusterSession& session, const Endpoint& peer, Ended ended);
    void handle_ended(const swim::PushPullEnded& sync);
    /// Fails all pending calls, since the session has ended.
    void give_up();

  private:
    std::multimap<Endpoint, Ended> waiting_;
};

// Distributes the events of other members to the parts of a node. Subscribers are called in the
// order in which they subscribed.

class MemberEvents {
  public:
    using Subscriber = std::function<void(const swim::MemberEvent&)>;

    void subscribe(Subscriber subscriber) { subscribers_.push_back(std::move(subscriber)); }
    void publish(const swim::MemberEvent& event) const {
        for (const Subscriber& subscriber : subscribers_) subscriber(event);
    }

  private:
    std::vector<Subscriber> subscribers_;
};

}  // namespace scrimp::app

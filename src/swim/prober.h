// Failure detection: one member at a time is asked whether it is there.
//
//   ping ── ack ─────────────────────────────────────────► well
//     └ patience is over: ping through others, and by stream ─ any ack ─► well
//                        └ end of the (scaled) interval ──► suspect
//
// Answers improve our own health, missing nacks worsen it: peers that were to answer whatever the
// target does tell us whether it is we who are deaf. A suspect is told of its suspicion with the
// ping itself, so that it can refute at once.
//
// Source: SWIM section 3.1, Lifeguard IV-A and IV-C; memberlist state.go (probe, probeNode), net.go
// (handlePing).
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "swim/deadlines.h"
#include "swim/gossip.h"
#include "swim/membership.h"
#include "swim/network_faults.h"
#include "swim/push_pull.h"
#include "swim/streams.h"

namespace scrimp::swim {

class Prober {
  public:
    Prober(Instant now, Context& body, Membership& membership, PacketSender& sender,
           Streams& streams);

    /// Asks `target` now, alone, unless it is being asked or too many are.
    void check(Instant now, const Member& target);

    void handle_ack(Instant now, const Endpoint& from, std::uint32_t question);
    void handle_nack(Instant now, std::uint32_t question);
    /// The host of `to` says that nobody takes packets there.
    void handle_packet_refused(Instant now, const Endpoint& to);
    /// For the purpose Ping.
    void handle_outcome(Instant now, const StreamOutcome& outcome);
    void handle_deadline(Instant now);
    [[nodiscard]] Instant next_deadline() const;
    /// We stood still for `stall`: everybody gets the time they would have had.
    void shift(Duration stall);
    void stop();

  private:
    struct Probe {
        std::shared_ptr<const Profile> target;
        std::uint32_t incarnation;
        std::uint32_t question;
        bool in_turn;  ///< The round's.
        bool alone;    ///< Asks nobody else.
        Instant asked_at;
        Instant widens_at;  ///< When more is tried; `never` once all is.
        Instant ends_at;
        int tries_left;               ///< Pings before others are asked.
        Duration patience;            ///< With each.
        bool asked_again = false;     ///< So that an answer tells no round trip.
        bool packet_refused = false;  ///< By the target's own host,
        bool stream_refused = false;  ///< and when we tried a stream.
        bool stream_silent = false;   ///< Its host took the stream, and nothing came.
        int relays = 0;
        int nacks_expected = 0;
        int nacks_received = 0;
        std::optional<StreamId> stream{};
    };

    [[nodiscard]] bool in_round() const;
    [[nodiscard]] Probe* find(std::uint32_t question);
    [[nodiscard]] bool is_probed(const Endpoint& target) const;
    void start_round(Instant now);
    Probe& start(Instant now, const Member& target, bool in_turn, bool alone);
    void ping(const Member& target, std::uint32_t question, bool with_news);
    bool introduce(Member* target);
    void try_more(Instant now, Probe& probe);
    void widen(Instant now, Probe& probe);
    void ask_others(Probe& probe);
    void ask_hubs_at_once(const Probe& probe);
    /// Returns whether `relay` will send a nack if the target is silent.
    bool ask(const Member& relay, const Probe& probe);
    [[nodiscard]] bool is_inconclusive(const Probe& failed) const;
    void dial(Instant now, Probe& probe);
    void finish_refused(Instant now, Probe& probe);
    void succeed(Instant now, const Probe& probe);
    void note(Instant now, const Probe& probe, Probed how);
    void fail(Instant now, const Probe& probe);
    void hasten(Instant now, const Probe& failed);
    void end(const Probe& probe);
    [[nodiscard]] wire::Source own_source() const;

    Context& body_;
    Membership& membership_;
    PacketSender& sender_;
    Streams& streams_;
    std::vector<Probe> probes_;  ///< One of the round, and checks_max at most.
    Instant next_round_;
    Instant next_refused_check_{};
    UdpBlocked blocked_;
};

// Pings members that others suspect. So a suspicion is confirmed within a fraction of a second, and
// a living suspect hears of it from several members.
//
// The ping follows after a short random wait and carries the suspicion. An answer means that the
// suspect knows and will refute; silence confirms the suspicion. The waits are spread so that in
// each step about twice as many members ping as confirmations are needed. A member that sees enough
// of them before its turn sends nothing, so the cost does not grow with the cluster. Members that
// got no answer repeat the ping until the suspicion ends. So do hubs, since nobody else may reach
// the suspect, and their spokes fetch the outcome from them.
//
// Cost for K confirmations: some 2 K pings a step, and two a second by each member that confirmed.
// Source: our own; src/swim/README.md.

class SuspicionCheck {
  public:
    SuspicionCheck(Context& body, Membership& membership, PacketSender& sender, Prober& prober,
                   PushPull& push_pull)
        : body_(body),
          membership_(membership),
          sender_(sender),
          prober_(prober),
          push_pull_(push_pull) {}

    /// Takes up what was suspected since the last call.
    void handle_suspicions(Instant now);
    void handle_deadline(Instant now);
    [[nodiscard]] Instant next_deadline() const { return std::min(looks_.next(), calls_.next()); }
    /// We stood still for `stall`.
    void shift(Duration stall);
    void stop();

  private:
    void plan_look(Instant now, const std::string& name);
    [[nodiscard]] const Member* find_suspect(const std::string& name) const;
    [[nodiscard]] bool needs_hub(const Member& suspect) const;
    void call(const Member& suspect);

    Context& body_;
    Membership& membership_;
    PacketSender& sender_;
    Prober& prober_;
    PushPull& push_pull_;
    Deadlines<std::string> looks_;  ///< At whom others suspect.
    Deadlines<std::string> calls_;  ///< To whom we suspect ourselves.
};

// Pings on behalf of others: a member that cannot reach a third asks us to try.
//
// We ping the third under a question of our own and pass its ack on. If none comes in time we say
// so with a nack: "I am well and reached, it is the other who is silent". Source: Lifeguard section
// IV-A; memberlist net.go (handleIndirectPing).

class IndirectPings {
  public:
    IndirectPings(Context& body, PacketSender& sender) : body_(body), sender_(sender) {}

    void handle_request(Instant now, const Endpoint& from, const wire::IndirectPing& request);
    void handle_ack(Instant now, std::uint32_t question);
    /// Whom `to` refuses cannot be reached: whoever asked for that hears it at once.
    void handle_packet_refused(const Endpoint& to);
    void handle_deadline(Instant now);
    /// We stood still for `stall`.
    void shift(Duration stall);
    [[nodiscard]] Instant next_deadline() const { return deadlines_.next(); }

  private:
    struct RelayedPing {
        Endpoint target;
        Endpoint asked_by;
        std::uint32_t asked_question;
        bool wants_nack;
        Instant ends_at;
        std::string doubted{};  ///< The target's name, if Doubted waits for the nack.
    };

    void nack(RelayedPing& relayed);

    Context& body_;
    PacketSender& sender_;
    std::map<std::uint32_t, RelayedPing> relayed_;  ///< By our own question.
    Deadlines<std::uint32_t> deadlines_;
    Instant routine_until_{};  ///< Until then a request is no sign of a failure.
};

/// Where an answer goes: to the source a question names, else where its packet came from.
[[nodiscard]] Endpoint answer_address(const wire::Source& source, const Endpoint& from,
                                      std::span<const Network> allowed);

/// Whether the member of some name is at an address. An address is no identity: a machine that is
/// gone leaves its own to the next, and many have the same behind their own walls.
///
/// A node answers a ping for its own name alone. By stream it says so at once, since it closes the
/// connection without an answer; packets would leave us to wait for one. The one asked need be no
/// member that we know. Source: memberlist net.go (handleConn, pingMsg).
class NameCheck {
  public:
    NameCheck(Context& body, Streams& streams) : body_(body), streams_(streams) {}

    /// So many are asked at once, and the others wait: a thousand may join in one moment.
    static constexpr std::size_t at_once_max = 32;

    /// NameAnswered follows; at once, and with no answer, if too many connections are open.
    /// The same question, if still under way, gets none: its answer may come seconds late, from a
    /// machine that is gone by then.
    void ask(Instant now, const std::string& name, const Endpoint& endpoint);
    /// A ping has come by stream. Whoever asks for its own name may be asking itself, by an address
    /// that it had before; that is no member of this name.
    void handle_ping(std::uint32_t number);
    /// For the purpose Name.
    void handle_outcome(Instant now, const StreamOutcome& outcome);

  private:
    struct Question {
        std::uint32_t number;
        std::string name;
        Endpoint endpoint;
        bool is_ours = false;        ///< It came back to us.
        bool is_superseded = false;  ///< The same was asked again.
    };

    using Place = std::pair<std::string, Endpoint>;

    void answer(const Place& place, std::optional<bool> is_there);
    void ask_next(Instant now);

    Context& body_;
    Streams& streams_;
    std::map<StreamId, Question> asked_;
    std::set<Place> waiting_;
    Place last_;  ///< The latest that had to wait; the next one comes after it by name.
};

}  // namespace scrimp::swim

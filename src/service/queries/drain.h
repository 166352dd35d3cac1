// Finds out when no balancer sends new requests to a backend any more, as a Machine.
//
//   begin ─► questions to all balancers ─► answers, once their proxies serve it ─► DrainEnded
//
// The change must be announced before begin(): a balancer answers for the announcement whose digest
// the question has. A balancer holds a question about an announcement that it has not received yet,
// so the first question may overtake gossip. Questions are repeated until they are answered, since
// a balancer may restart or lose them. An answer for any announcement since begin() counts: an
// announcement after the one that withdraws an application does not bring the application back.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/bytes.h"
#include "base/machine.h"
#include "service/application/application.h"
#include "service/application/metadata.h"
#include "swim/types.h"

namespace scrimp::service {

// The question of a backend that drains, and a balancer's answer, as payloads of memberlist's user
// messages, each sent to one member:
//
//   {"scrimplb":1,"message":"serving?","asker":"b1","digest":"…"}
//   {"scrimplb":1,"message":"serving","balancer":"lb1","member":"b1","digest":"…"}
//
// The digest is that of the metadata with which the backend announces the change: the first 16
// bytes of its SHA-256. memberlist does not authenticate the sender of a message, so the names are
// claims. A member can forge an answer of another, as it can forge another's death; a node outside
// the cluster cannot if gossip is encrypted. Foreign and malformed messages decode to nothing.
// Unknown keys are ignored.

/// Asks whether the balancer's proxy serves what the asker announced with this metadata.
struct ServingQuestion {
    std::string asker;
    ListDigest digest;
    friend bool operator==(const ServingQuestion&, const ServingQuestion&) = default;
};
/// Confirms that the balancer's proxy serves a configuration that includes this announcement.
struct ServingAnswer {
    std::string balancer;
    std::string member;
    ListDigest digest;
    friend bool operator==(const ServingAnswer&, const ServingAnswer&) = default;
};
using DrainMessage = std::variant<ServingQuestion, ServingAnswer>;

/// Upper bound: an answer with two names of 255 bytes, every byte escaped, is shorter.
inline constexpr std::size_t drain_message_bytes_max = 1200;

/// Names must be plain: see is_plain_name() in service/queries/message_fields.h.
[[nodiscard]] Bytes encode_drain(const DrainMessage& message);
[[nodiscard]] std::optional<DrainMessage> decode_drain(ByteView payload);

/// Drains at a time: one for each application that an operator drains, and one for the shutdown of
/// the node.
inline constexpr std::size_t drains_max = applications_max + 1;
/// If a balancer's agent restarts, it is back within this time.
inline constexpr Duration gone_keep = std::chrono::seconds{30};
/// The latest balancers that left are remembered, up to this number: more than any cluster has.
inline constexpr std::size_t gone_max = 1024;

enum class DrainId : std::uint32_t {};

struct DrainTimes {
    Duration timeout = std::chrono::seconds{30};  ///< For the whole drain.
    /// For balancers that cannot answer, have left, or are not known yet.
    Duration wait = std::chrono::seconds{5};
    /// Whether there may be balancers although none is known.
    bool expects_balancers = true;
};

/// A question to one balancer.
struct AskServing {
    std::string member;
    Bytes payload;
    friend bool operator==(const AskServing&, const AskServing&) = default;
};
/// The state of a drain after a change. Names are sorted. If there are no names at all, the drain
/// waits for balancers that are not known yet.
struct DrainProgress {
    DrainId id;
    std::vector<std::string> acknowledged;
    std::vector<std::string> waiting;  ///< Asked, without an answer yet.
    /// Run the original and cannot answer: a fixed wait replaces their answers.
    std::vector<std::string> silent;
    friend bool operator==(const DrainProgress&, const DrainProgress&) = default;
};
struct DrainEnded {
    DrainId id;
    std::vector<std::string> acknowledged;
    std::vector<std::string> waited_out;  ///< Run the original; the fixed wait is over.
    std::vector<std::string> unheard;     ///< Did not answer in time, or left.
    bool met_nobody = false;              ///< The wait is over, and no balancer was ever known.
    [[nodiscard]] bool is_safe() const { return unheard.empty() && !met_nobody; }
    friend bool operator==(const DrainEnded&, const DrainEnded&) = default;
};
using DrainAction = std::variant<AskServing, DrainProgress, DrainEnded>;

class Drain {
  public:
    /// `self`: our name, plain.
    Drain(Instant now, std::string self);
    ~Drain();

    /// Takes events of other members.
    void handle_event(Instant now, const swim::MemberEvent& event);
    /// This node joins the cluster anew: events for all members will follow again.
    void handle_blackout(Instant now);
    /// Sets the digest of the metadata that this node announces from now on.
    void set_announced(Instant now, const ListDigest& digest);
    /// Returns nothing if drains_max are under way. Ends at once if no balancer is known or
    /// expected.
    [[nodiscard]] std::optional<DrainId> begin(Instant now, const DrainTimes& times);
    /// Drops the drain without a DrainEnded.
    void cancel(Instant now, DrainId id);
    void handle_answer(Instant now, const ServingAnswer& answer);

    void handle_deadline(Instant now);
    [[nodiscard]] std::optional<DrainAction> poll_action();
    [[nodiscard]] Instant next_deadline() const;

  private:
    struct State;
    std::unique_ptr<State> state_;
};
static_assert(Machine<Drain>);

// The balancer's side, as a Machine: a question waits until the proxy serves a table that includes
// the asker's announcement.
//
//   unplaced() ─► registry: included from table n on ─► handle_placed ─┐
//   rollouts ───► table m is served ──────────────────► handle_served ─┴─► m ≥ n: SendServing
//
// A question may arrive before its announcement, or before the list that belongs to it. It is then
// held without a table number. One question is held for each asker, for a bounded time; the asker
// repeats it.
//
// A table number is valid for one answer, and only while the member announces nothing else, since a
// later table may route to the backend again. A newer question does not replace one that waits for
// the proxy, but follows it; otherwise a member that changes often would never get an answer.

/// Enough for a whole data centre that shuts down. Beyond this, the oldest question is dropped.
inline constexpr std::size_t questions_held_max = 1024;
/// Longer than askers wait between two questions (service/queries/drain.cc), so a question that is
/// still needed does not expire.
inline constexpr Duration question_keep = std::chrono::seconds{5};
/// The same member is not answered more often, however many questions arrive in its name.
inline constexpr Duration serving_pause = std::chrono::milliseconds{100};

struct SendServing {
    std::string member;
    Bytes payload;
    friend bool operator==(const SendServing&, const SendServing&) = default;
};

class DrainResponder {
  public:
    /// `self`: our name, plain.
    DrainResponder(Instant now, std::string self);
    ~DrainResponder();

    void handle_question(Instant now, const ServingQuestion& question);
    /// Members and metadata digests of the questions that have no table number yet. The caller
    /// looks them up in the registry after each question and each change of the registry.
    [[nodiscard]] std::vector<std::pair<std::string, ListDigest>> unplaced() const;
    /// The questions that wait for the proxy. After each new table the caller checks whether these
    /// members still announce the same.
    [[nodiscard]] std::vector<std::pair<std::string, ListDigest>> placed() const;
    /// Tables from `revision` on include what `member` announced with the metadata of this digest.
    void handle_placed(Instant now, const std::string& member, const ListDigest& digest,
                       std::uint64_t revision);
    /// The member announces something else now.
    void handle_displaced(Instant now, const std::string& member);
    /// Takes ServedTables::revision().
    void handle_served(Instant now, std::optional<std::uint64_t> revision);

    void handle_deadline(Instant now);
    [[nodiscard]] std::optional<SendServing> poll_action();
    [[nodiscard]] Instant next_deadline() const;

  private:
    struct State;
    std::unique_ptr<State> state_;
};
static_assert(Machine<DrainResponder>);

}  // namespace scrimp::service

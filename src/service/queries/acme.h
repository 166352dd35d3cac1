// The answer to an ACME HTTP-01 challenge (RFC 8555, 8.3), and the messages that publish it to
// balancers: payloads of memberlist's user messages, each sent to one member.
//
//   {"scrimplb":1,"message":"challenge","asker":"b1","token":"…","answer":"…"}   serve this answer
//   {"scrimplb":1,"message":"challenge-held","balancer":"lb1","member":"b1","token":"…"}
//   {"scrimplb":1,"message":"challenge-refused",…,"why":"denied"}                or "full", "taken"
//   {"scrimplb":1,"message":"challenge-over","asker":"b1","token":"…"}           stop serving it
//
// An answer is no secret: every client that requests the token gets it. But a node that may publish
// answers can obtain certificates: see docs/tls.md. memberlist does not authenticate the sender of
// a message, so the names in it are claims. Answers are served to any client, so the grammar is
// strict: only base64url, at least the length that the RFC demands, a SHA-256 at the end.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "base/bytes.h"
#include "base/machine.h"
#include "base/result.h"
#include "swim/types.h"

namespace scrimp::service {

/// 128 bits of entropy, in base64url (RFC 8555, 8.3).
inline constexpr std::size_t token_chars_min = 22;
/// Let's Encrypt's tokens have 43 characters; no known server's have more than three times as many.
inline constexpr std::size_t token_chars_max = 128;
/// The thumbprint of an account's key is a SHA-256 (RFC 8555, 8.1).
inline constexpr std::size_t thumbprint_chars = 43;

struct Challenge {
    std::string token;
    std::string answer;  ///< The key authorization: token, dot, thumbprint.
    friend bool operator==(const Challenge&, const Challenge&) = default;
};

/// Whether the text has the length and the alphabet of a token.
[[nodiscard]] bool is_token(std::string_view text);
/// Checks both texts. The error is a sentence.
[[nodiscard]] Result<Challenge> make_challenge(std::string_view token, std::string_view answer);

enum class ChallengeRefusal : std::uint8_t {
    Denied,  ///< The balancer accepts no challenges, or none from this node.
    Full,    ///< The balancer holds as many as it may.
    Taken,   ///< The balancer holds another answer for the token.
};
[[nodiscard]] std::string_view name_of(ChallengeRefusal why);

struct ChallengePublished {
    std::string asker;
    Challenge challenge;
    friend bool operator==(const ChallengePublished&, const ChallengePublished&) = default;
};
struct ChallengeWithdrawn {
    std::string asker;
    std::string token;
    friend bool operator==(const ChallengeWithdrawn&, const ChallengeWithdrawn&) = default;
};
struct ChallengeReply {
    std::string balancer;
    std::string member;  ///< The member that published the challenge.
    std::string token;
    std::optional<ChallengeRefusal> refusal{};  ///< Empty: the balancer holds the answer.
    friend bool operator==(const ChallengeReply&, const ChallengeReply&) = default;
};
using ChallengeMessage = std::variant<ChallengePublished, ChallengeWithdrawn, ChallengeReply>;

/// Upper bound: two names of 255 bytes, every byte escaped, a token and an answer.
inline constexpr std::size_t challenge_bytes_max = 1600;

/// Names must be plain: see is_plain_name() in service/queries/message_fields.h.
[[nodiscard]] Bytes encode_challenge(const ChallengeMessage& message);
/// Returns nothing for malformed or foreign messages. Unknown keys are ignored.
[[nodiscard]] std::optional<ChallengeMessage> decode_challenge(ByteView payload);

// Publishes the answer to an ACME challenge to every balancer and reports when all of them hold it,
// as a Machine. An ACME client must wait for that, since its server may ask any of the balancers.
//
//   begin ─► sent to every balancer, repeated until it replies ─► ChallengeOutcome
//         └► then every ten seconds, until end() or for an hour, for balancers that restart or join
//
// A balancer that leaves is not waited for. Balancers that run the original Scrimp LB cannot hold
// answers; the result lists them.

/// Challenges published at a time: as many as a balancer accepts from one member.
inline constexpr std::size_t challenges_told_max = 100;
/// A live balancer replies within a round trip, and a dead one has been detected by then.
inline constexpr Duration challenge_settle_longest = std::chrono::seconds{15};
/// A restarted balancer lacks the answer for at most this long; ACME servers retry for longer.
inline constexpr Duration challenge_repeat = std::chrono::seconds{10};
/// ACME servers validate within seconds. The limit is for clients that die before they clean up.
inline constexpr Duration challenge_longest = std::chrono::hours{1};

/// A message to one balancer, which may be this node.
struct SendChallenge {
    std::string member;
    ChallengeMessage message;
    friend bool operator==(const SendChallenge&, const SendChallenge&) = default;
};
/// The result for one challenge. All names are sorted.
struct ChallengeOutcome {
    std::string token;
    std::vector<std::string> held;
    std::vector<std::pair<std::string, ChallengeRefusal>> refused;
    std::vector<std::string> unheard;  ///< No reply in time.
    std::vector<std::string> unable;   ///< Balancers that run the original.
    [[nodiscard]] bool is_whole() const {
        return !held.empty() && refused.empty() && unheard.empty() && unable.empty();
    }
    friend bool operator==(const ChallengeOutcome&, const ChallengeOutcome&) = default;
};
using ChallengeAction = std::variant<SendChallenge, ChallengeOutcome>;

class AcmePublisher {
  public:
    /// `self`: our name, plain. `is_balancer`: this node serves challenges too.
    AcmePublisher(Instant now, std::string self, bool is_balancer);
    ~AcmePublisher();

    /// Takes events of other members.
    void handle_event(Instant now, const swim::MemberEvent& event);
    /// Publishes the answer; ChallengeOutcome follows. Fails with a sentence if there are
    /// challenges_told_max already, or if the token has another answer. A repeated call publishes
    /// the same answer again, and ChallengeOutcome follows again.
    [[nodiscard]] Result<void> begin(Instant now, const Challenge& challenge);
    /// Makes all balancers drop the answer, even if another node published it. If ChallengeOutcome
    /// is still due, it reports the replies so far.
    void end(Instant now, const std::string& token);
    void handle_reply(Instant now, const ChallengeReply& reply);

    void handle_deadline(Instant now);
    [[nodiscard]] std::optional<ChallengeAction> poll_action();
    [[nodiscard]] Instant next_deadline() const;

  private:
    struct State;
    std::unique_ptr<State> state_;
};
static_assert(Machine<AcmePublisher>);

// The answers that a balancer serves, as a Machine: received from members, kept for a bounded time,
// found by token.
//
// The publisher repeats each answer for as long as it is needed, so a balancer stores nothing on
// disk and needs no recovery after a restart. The first answer for a token stays, and a different
// one is refused: a token is a secret between the ACME server and its client until the server
// validates it, so a second publisher can only have guessed it.
//
// Limits: challenges_held_max in all, challenges_of_member_max for each member; only members may
// publish. When the store is full, the member that holds most loses its oldest answer to one that
// holds fewer, so a member that floods the store cannot lock out the others.

/// Enough for ten members that each hold as many as they may.
inline constexpr std::size_t challenges_held_max = 1000;
/// Let's Encrypt allows at most this many names in a certificate.
inline constexpr std::size_t challenges_of_member_max = 100;
/// Sixty repetitions: the publisher's agent may restart while its ACME client still waits.
inline constexpr Duration challenge_keep = std::chrono::minutes{10};
/// The same challenge is not answered more often than this, however often it arrives.
inline constexpr Duration challenge_reply_pause = std::chrono::milliseconds{100};

/// The nodes whose challenges are accepted: those whose names match one of the patterns.
struct ChallengePolicy {
    std::vector<std::string> nodes{};  ///< Empty: no node's challenges are accepted.
    bool takes_own = false;  ///< Whether the balancer's own are accepted whatever the patterns.
    [[nodiscard]] bool takes(std::string_view node) const;
    friend bool operator==(const ChallengePolicy&, const ChallengePolicy&) = default;
};

class AcmeStore {
  public:
    /// `self`: our name, plain.
    AcmeStore(Instant now, std::string self, ChallengePolicy policy);
    ~AcmeStore();

    /// Applies to challenges that arrive from now on.
    void set_policy(ChallengePolicy policy);
    /// Takes events of other members. Challenges of nodes that are not members are ignored.
    void handle_event(Instant now, const swim::MemberEvent& event);
    /// Takes a challenge of a member or of this node; the reply follows as an action.
    void handle_told(Instant now, const ChallengePublished& told);
    /// Drops an answer; only the node that published it may do that.
    void handle_over(Instant now, const ChallengeWithdrawn& over);

    /// The answer for the token, if there is one. Valid until the next handle_*.
    [[nodiscard]] std::optional<std::string_view> find(Instant now, std::string_view token) const;
    [[nodiscard]] std::size_t count() const;

    void handle_deadline(Instant now);
    /// A reply, to be sent to its `member`.
    [[nodiscard]] std::optional<ChallengeReply> poll_action();
    [[nodiscard]] Instant next_deadline() const;

  private:
    struct State;
    std::unique_ptr<State> state_;
};
static_assert(Machine<AcmeStore>);

}  // namespace scrimp::service

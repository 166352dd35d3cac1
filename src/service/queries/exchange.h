// Fetches the application lists that are too long for metadata, and sends them to members that ask.
//
// A backend with such a list announces its digest. A balancer without the text asks the backend by
// a reliable message, then another balancer, and so on in turns, with back-off and a few questions
// at a time. Shortly after the first question it also broadcasts one request for all lists that are
// still missing, since a packet may arrive where no connection does. It stops when no member
// announces the digest any more. The digest proves that a text is the one that the backend
// announces now, so a copy from another member is as good as the backend's own. The source of each
// text is kept.
//
// Cost: O(log) of members and lists known for each message or event, plus one SHA-256 for an
// answer. Source: the design of the original Scrimp LB (BackendResponder, NotifyMsg), which never
// finished it. Go members ignore the messages.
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
#include "service/application/metadata.h"
#include "service/sites/snapshot.h"
#include "swim/types.h"

namespace scrimp::service {

// The messages of the exchange, as payloads of memberlist's user messages:
//
//   {"scrimplb":1,"message":"query","asker":"lb1"}                       to all: send your list
//   {"scrimplb":1,"message":"query","asker":"lb1","digests":["…","…"]}   to all: send one of these
//   {"scrimplb":1,"message":"query","asker":"lb1","digest":"…"}          to one: send this list
//   {"scrimplb":1,"message":"answer","digest":"…","source":"b1"}↵[…]     the list's text, unchanged
//
// The digest alone identifies a list, so backends with equal lists are asked once, and any member
// may answer. memberlist does not authenticate the sender of a message, so the names are claims
// (src/wire/PROTOCOL.md has the consequences). User messages of other programs arrive here too:
// foreign and malformed ones decode to nothing. Unknown keys are ignored.

/// Asks one member for a list.
struct Question {
    std::string asker;
    ListDigest digest;
    friend bool operator==(const Question&, const Question&) = default;
};
/// Asks all members for one of these lists; without digests, for whatever list they announce.
struct Call {
    std::string asker;
    std::vector<ListDigest> digests;  ///< At most call_digests_max.
    friend bool operator==(const Call&, const Call&) = default;
};
struct Answer {
    ListDigest digest;  ///< A claim: not yet compared with the text.
    std::string source;
    std::string_view text;  ///< Borrowed from the payload; 1 to list_bytes_max bytes.
    friend bool operator==(const Answer&, const Answer&) = default;
};
using ExchangeMessage = std::variant<Question, Call, Answer>;

/// As many as fit into one packet with its envelope and the longest plain name.
inline constexpr std::size_t call_digests_max = 16;
/// Upper bound: a Call with that many digests and a name of 255 bytes, every byte escaped, is
/// shorter.
inline constexpr std::size_t exchange_header_bytes_max = 1200;

/// Names must be plain: see is_plain_name() in service/queries/message_fields.h.
[[nodiscard]] Bytes encode_exchange(const ExchangeMessage& message);
/// The result refers to `payload`, which must outlive it.
[[nodiscard]] std::optional<ExchangeMessage> decode_exchange(ByteView payload);

struct ExchangeConfig {
    std::string self;  ///< Our member name; is_plain_name().
    Role role = Role::Backend;

    /// The pause between two questions for one list. It doubles with every second question, since
    /// backend and balancers take turns, and is shortened at random by up to a half.
    Duration retry_min = std::chrono::seconds{1};
    Duration retry_max = std::chrono::seconds{60};
    /// Direct questions under way at a time, so a cluster that starts together is asked in turns of
    /// some milliseconds. Each answer is a connection to us. A peer accepts 16 from one address,
    /// which many members may share, so this is half of that.
    std::size_t asked_max = 8;
    /// How long an unanswered question counts as under way.
    Duration answer_wait = std::chrono::seconds{1};
    /// The time from the announcement of a list to the broadcast for missing lists, and between
    /// broadcasts.
    Duration broadcast_delay = std::chrono::milliseconds{500};
    Duration broadcast_pause = std::chrono::seconds{10};
    /// Total size of the kept texts: a thousand backends of a hundred applications each take half.
    std::size_t kept_bytes_max = std::size_t{32} << 20;
    /// How long a text that no member announces is kept: longer than a reboot and the rediscovery
    /// after it.
    Duration unused_keep = std::chrono::minutes{2};

    /// A member is not sent the same text twice within this time. It is half of retry_min, so that
    /// a member whose answer was lost gets one when it repeats the question.
    Duration answer_pause = std::chrono::milliseconds{500};
    /// Answers to one broadcast are sent at random moments within this time.
    Duration answer_spread = std::chrono::seconds{1};
    /// The limit on all answers together: a hundredth of a gigabit. A balancer that starts asks for
    /// 5,000 applications of 50 backends at once, 0.6 MB: the burst is six times that.
    std::size_t answer_bytes_per_second = std::size_t{1} << 20;
    std::size_t answer_burst_bytes = std::size_t{4} << 20;
};

struct BroadcastMessage {
    Bytes payload;
    friend bool operator==(const BroadcastMessage&, const BroadcastMessage&) = default;
};
struct SendMessage {
    std::string member;
    Bytes payload;
    friend bool operator==(const SendMessage&, const SendMessage&) = default;
};
/// The text that `member` announces now. Its digest is verified, its contents are not.
struct ListLearned {
    std::string member;
    ListDigest digest;
    std::shared_ptr<const std::string> text;
    /// Where the text came from: `member`, another backend with the same list, a balancer or
    /// source_memory.
    std::string source;
    friend bool operator==(const ListLearned&, const ListLearned&) = default;
};
/// A list has been asked for 4, 8, 16 … times without success; for the log.
struct ListMissing {
    std::string member;  ///< The first of the members that announce it.
    int attempts = 0;
    std::string reason;  ///< A printable sentence, for example "nobody answers".
    friend bool operator==(const ListMissing&, const ListMissing&) = default;
};
using ExchangeAction = std::variant<BroadcastMessage, SendMessage, ListLearned, ListMissing>;

struct ExchangeStats {
    std::uint64_t questions_sent = 0;  ///< Direct questions only.
    std::uint64_t broadcasts_sent = 0;
    std::uint64_t questions_received = 0;  ///< Direct questions and broadcasts.
    std::uint64_t answers_sent = 0;
    std::uint64_t lists_learned = 0;  ///< Texts, counted once however many members announce them.
    /// Foreign, malformed or unrequested messages, and those of unknown members or over a limit.
    std::uint64_t ignored = 0;
};

class Exchange {
  public:
    Exchange(Instant now, ExchangeConfig config, std::uint64_t seed);
    ~Exchange();

    /// Sets our own list, which is sent to members that ask. Empty if our metadata holds the whole
    /// list.
    void set_own_list(Instant now, std::string list_text);
    /// Call before any event. Keeps the lists of these members. They age as unannounced lists only
    /// from the first event on, so they last until the cluster is found, however long that takes.
    void restore(Instant now, const std::vector<SnapshotMember>& members);
    /// Takes events of other members; an event with our own name is an error.
    void handle_event(Instant now, const swim::MemberEvent& event);
    /// Takes the payload of any user message. Foreign messages are counted and dropped.
    void handle_message(Instant now, ByteView payload);
    void handle_deadline(Instant now);
    [[nodiscard]] std::optional<ExchangeAction> poll_action();
    [[nodiscard]] Instant next_deadline() const;

    /// The text that `member` announces now. Null if it is not known, or if the metadata holds all.
    [[nodiscard]] std::shared_ptr<const std::string> list_of(const std::string& member) const;
    /// The number of lists that are announced and not known.
    [[nodiscard]] std::size_t missing() const;
    [[nodiscard]] const ExchangeStats& stats() const;

  private:
    struct State;
    std::unique_ptr<State> state_;
};
static_assert(Machine<Exchange>);

}  // namespace scrimp::service

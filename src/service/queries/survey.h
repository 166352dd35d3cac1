// Asks members how they are reached, as a Machine: which of the four ways (packet and stream, to
// and from each member) are open, the round-trip time, the clock offset, the version and the keys.
//
//   handle_wish ─► a question by packet and one by stream to each member ─► answers, each by packet
//                  and by stream ─► SurveyEnded, when all have answered or their time is up
//
// An answer says which way its question went and which way it goes itself, so each one proves two
// ways. If some ways prove open and others never do, those are blocked. Questions are repeated for
// members with missing answers, since a lost packet is no firewall. Question numbers are random,
// so answers to an earlier survey or an earlier process do not count, and a member that did not
// receive the question cannot forge an answer.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "base/bytes.h"
#include "base/machine.h"

namespace scrimp::service {

// The messages of a survey, with which an operator checks how members reach each other, as payloads
// of memberlist's user messages, each sent to one member:
//
//   {"scrimplb":1,"message":"survey?","asker":"lb1","number":71,"by":"packet"}
//   {"scrimplb":1,"message":"survey","member":"b1","number":71,"asked-by":"packet","by":"stream",
//    "clock":1795457551000000,"version":"1.2.0","keys":["9f9f5111","46c2a1b0"],"seals":true}
//
// Questions and answers say which way they went, so an answer that arrives proves two ways. Keys
// are listed by fingerprint, the one that encrypts first. `seals` is false if outgoing gossip is
// not encrypted in spite of the keys. memberlist does not authenticate the sender, so names are
// claims.

/// A node's wall clock: time since 1970. It may jump, and clocks of different nodes differ.
using ClockReading = std::chrono::microseconds;
/// The clock as messages carry it: clamped to 1970 to 2100, so that differences fit into a
/// Duration.
[[nodiscard]] ClockReading clamped_clock(ClockReading clock);

/// The two transports of gossip: UDP and TCP.
enum class Way : std::uint8_t { Packet, Stream };
inline constexpr Way both_ways[] = {Way::Packet, Way::Stream};

/// The largest integer that every JSON reader represents exactly.
inline constexpr std::uint64_t survey_number_max = (std::uint64_t{1} << 53) - 1;

struct SurveyQuestion {
    std::string asker;
    std::uint64_t number = 0;
    Way by = Way::Packet;
    friend bool operator==(const SurveyQuestion&, const SurveyQuestion&) = default;
};

/// What a member reports about itself.
struct NodeFacts {
    std::string version{};            ///< See is_version_text().
    std::vector<std::string> keys{};  ///< Fingerprints; the key that encrypts is first.
    bool seals = false;               ///< Whether its outgoing gossip is encrypted.
    friend bool operator==(const NodeFacts&, const NodeFacts&) = default;
};
struct SurveyAnswer {
    std::string member;
    std::uint64_t number = 0;  ///< The question's number.
    Way asked_by = Way::Packet;
    Way by = Way::Packet;
    ClockReading clock{};  ///< When it answered; see clamped_clock().
    NodeFacts facts{};
    friend bool operator==(const SurveyAnswer&, const SurveyAnswer&) = default;
};
using SurveyMessage = std::variant<SurveyQuestion, SurveyAnswer>;

/// Upper bound: an answer with a name of 255 bytes, every byte escaped, and as many keys as a
/// keyring holds is shorter. It fits into one packet with encryption and label.
inline constexpr std::size_t survey_bytes_max = 1000;

/// 1 to 32 printable ASCII characters without spaces, quotes and backslashes.
[[nodiscard]] bool is_version_text(std::string_view text);

/// Asserts that names are plain (service/queries/message_fields.h), numbers within their bound,
/// and facts as described above.
[[nodiscard]] Bytes encode_survey(const SurveyMessage& message);
/// Returns nothing for malformed or foreign messages. Unknown keys are ignored.
[[nodiscard]] std::optional<SurveyMessage> decode_survey(ByteView payload);

/// Members asked at most. At the pace of survey_pause that takes five seconds; the command line
/// waits for ten.
inline constexpr std::size_t surveyed_max = 2000;
/// Members asked together. Each answers two questions by stream; a member accepts 16 streams from
/// one address (swim::Config), which many members may share.
inline constexpr std::size_t surveyed_at_once = 8;
inline constexpr Duration survey_pause = std::chrono::milliseconds{20};
/// The time from the first question to a member until it is given up.
inline constexpr Duration survey_patience = std::chrono::seconds{2};
/// How long a result is reused for further requests.
inline constexpr Duration survey_keep = std::chrono::seconds{3};

/// A question to one member, to be sent by packet or by stream.
struct AskMember {
    std::string member;
    Way by = Way::Packet;
    Bytes payload;
    friend bool operator==(const AskMember&, const AskMember&) = default;
};

/// Whether a message arrived, by packet and by stream.
struct OpenWays {
    bool packet = false;
    bool stream = false;
    [[nodiscard]] bool both() const { return packet && stream; }
    friend bool operator==(const OpenWays&, const OpenWays&) = default;
};
struct Surveyed {
    std::string member{};
    bool answered = false;    ///< If false, the fields below are empty.
    OpenWays to{};            ///< From us to it.
    OpenWays from{};          ///< From it to us.
    Duration round_trip{};    ///< Of a packet, both ways together.
    Duration clock_offset{};  ///< The member's wall clock minus ours.
    NodeFacts facts{};
    friend bool operator==(const Surveyed&, const Surveyed&) = default;
};
/// The result for everyone who requested the survey.
struct SurveyEnded {
    std::vector<Surveyed> members;  ///< Sorted by name.
    friend bool operator==(const SurveyEnded&, const SurveyEnded&) = default;
};
using SurveyAction = std::variant<AskMember, SurveyEnded>;

class Survey {
  public:
    /// `self`: our name, plain.
    Survey(Instant now, std::string self, std::uint64_t seed);
    ~Survey();

    /// Requests a survey; a SurveyEnded follows. If none is under way, one begins with the first
    /// surveyed_max of `members`.
    void handle_wish(Instant now, const std::vector<std::string>& members);
    /// `clock`: our wall clock now.
    void handle_answer(Instant now, ClockReading clock, const SurveyAnswer& answer);

    void handle_deadline(Instant now);
    [[nodiscard]] std::optional<SurveyAction> poll_action();
    [[nodiscard]] Instant next_deadline() const;

  private:
    struct State;
    std::unique_ptr<State> state_;
};
static_assert(Machine<Survey>);

}  // namespace scrimp::service

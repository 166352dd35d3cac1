// The results of a survey of the members: GET /v1/survey, and the verbs `rtt`, `reachability` and
// `keyring status`, each of which shows a part. What was not measured is shown as unknown, never as
// open.
//
// A member that does not answer may run another program: Go memberlist, Serf or the original Scrimp
// LB. Then the view has what gossip knows: the round-trip time of its latest ping by UDP.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "service/application/metadata.h"
#include "swim/types.h"

namespace scrimp::admin {

/// Whether messages arrive: true, false, or nothing if that is not known.
struct SurveyWays {
    std::optional<bool> udp_to{};  ///< From this node to the member.
    std::optional<bool> udp_from{};
    std::optional<bool> tcp_to{};
    std::optional<bool> tcp_from{};
};

/// The result of gossip's own UDP pings, for a member that did not answer.
enum class Pinged : std::uint8_t { NotYet, Answered, Unanswered };

/// Texts are printable ASCII.
struct SurveyRow {
    std::string name{};
    std::string address{};   ///< "10.0.0.7:9999".
    std::uint16_t port = 0;  ///< The port in `address`.
    service::Role role = service::Role::Unknown;
    swim::State state = swim::State::Alive;
    bool self = false;
    bool answered = false;
    Pinged pinged = Pinged::NotYet;
    SurveyWays ways{};
    std::optional<std::int64_t> round_trip_us{};
    std::optional<std::int64_t> clock_offset_us{};  ///< Its clock minus ours.
    /// Only for members that answered, and for this node:
    std::string version{};
    std::vector<std::string> keys{};  ///< Fingerprints; the key that encrypts is first.
    bool seals = false;               ///< Whether its outgoing gossip is encrypted.
};

/// A source of gossip that this node cannot decrypt or does not accept.
struct UnreadableRow {
    std::string address{};    ///< "10.0.0.5:9999"; for connections without the port.
    std::string member{};     ///< The member at that address; empty: none is known.
    std::string reason{};     ///< "undecryptable", "not-encrypted", "label-mismatch".
    std::string sentence{};   ///< The reason for an operator, with a remedy.
    std::uint64_t times = 0;  ///< Packets and connections together.
    std::int64_t at = 0;      ///< The latest one, in Unix seconds.
};

/// A problem and its remedy.
struct Hint {
    std::string about{};     ///< A member's name or an address.
    std::string sentence{};  ///< Without a full stop.
};

struct SurveyView {
    std::int64_t now = 0;              ///< Unix seconds.
    std::uint16_t own_port = 0;        ///< The gossip port of this node.
    std::string own_key{};             ///< The key that encrypts our gossip; empty: none.
    bool alone = false;                ///< No other member is reachable.
    std::vector<SurveyRow> members{};  ///< Sorted by name, including this node.
    std::vector<UnreadableRow> unreadable{};
    std::vector<std::string> offline{};  ///< Machines that may come back with their old keys.
    std::vector<Hint> blocked_ports{};   ///< Of applications, as balancers have found them.
};

/// Empty if other members are reachable, all known ways are open, all clocks agree and all gossip
/// is readable.
[[nodiscard]] std::vector<Hint> hints_of(const SurveyView& view);

/// The whole view, which is the same for all three verbs.
[[nodiscard]] std::string survey_json(const SurveyView& view);

/// The other members, nearest first.
[[nodiscard]] std::string rtt_text(const SurveyView& view);
/// Whether there is a round-trip time for every other member.
[[nodiscard]] bool is_timed(const SurveyView& view);

[[nodiscard]] std::string reachability_text(const SurveyView& view);

/// A gossip key, how many members hold it, and how many encrypt with it. An operator needs this
/// before the next step of a key rotation (docs/security.md). A member that did not answer counts
/// as not holding it, since a key that a member may lack must not be used yet.
struct KeyRow {
    std::string fingerprint{};
    std::size_t held = 0;   ///< Number of members that hold it.
    std::size_t seals = 0;  ///< Number of members that encrypt with it.
    std::vector<std::string> lacked_by{};
};
/// Twice the size of a keyring. If gossip is not encrypted, anyone can send answers of invented
/// members with invented keys, and each key is listed with all members that lack it.
inline constexpr std::size_t keys_told_max = 32;

/// Sorted by how many members encrypt with the key. Beyond keys_told_max, only those that most
/// members hold.
[[nodiscard]] std::vector<KeyRow> keys_of(const SurveyView& view);

/// Without a fingerprint: whether every member holds each key that a member encrypts with, and no
/// gossip is unreadable, since its sender may have been a member until the last step. With a
/// fingerprint: whether every member holds that key, and no machine is offline.
[[nodiscard]] bool are_keys_shared(const SurveyView& view, const std::string& fingerprint = "");

[[nodiscard]] std::string keys_text(const SurveyView& view);

}  // namespace scrimp::admin

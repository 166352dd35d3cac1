// What a node does about members that have one name.
//
//   gossip reports a conflict ─► does a node of that name answer there?
//     no ────────────────────────► mostly the earlier life of one machine, which is dead soon
//     yes, and it has our name ──► if that is our host's, and we are new: TakeOtherName
//     yes, otherwise ────────────► ReportConflict, and it stands until one of the two is gone
//
// Machines made from one image may start at once. Then the one with the higher address gives way
// first, and the other finds its name free. A node that others know already keeps its name, so that
// no stranger can take it.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <variant>

#include "app/cluster/name_status.h"
#include "base/endpoint.h"
#include "base/machine.h"
#include "base/time.h"
#include "swim/types.h"

namespace scrimp::app {

/// Ask whether a member of this name is there (swim::Node::ask_name).
struct AskForName {
    std::string name;
    Endpoint endpoint;
    friend bool operator==(const AskForName&, const AskForName&) = default;
};
/// Exchange states with the node there, which may not know of the conflict yet.
struct SyncWithNamesake {
    Endpoint endpoint;
    friend bool operator==(const SyncWithNamesake&, const SyncWithNamesake&) = default;
};
/// Exchange states with a member. Gossip then repeats the conflicts that last.
struct SyncWithMember {
    friend bool operator==(const SyncWithMember&, const SyncWithMember&) = default;
};
struct ReportConflict {
    swim::NameConflict conflict;
};
/// This node needs another name.
struct TakeOtherName {
    Endpoint holder;
    friend bool operator==(const TakeOtherName&, const TakeOtherName&) = default;
};
using NameAction =
    std::variant<AskForName, SyncWithNamesake, SyncWithMember, ReportConflict, TakeOtherName>;

class NameConflicts {
  public:
    /// A member of the same image that has just started gives way in this time.
    static constexpr Duration told_after = std::chrono::seconds{5};
    /// How long the one with the lower address waits for the other.
    static constexpr Duration lower_waits = std::chrono::seconds{2};
    /// After this time among others, a node keeps its name.
    static constexpr Duration new_for = std::chrono::seconds{30};
    /// Between questions about a conflict that stands.
    static constexpr Duration ask_again = std::chrono::seconds{15};
    /// After SyncWithMember, until gossip has repeated what lasts.
    static constexpr Duration heard_within = std::chrono::seconds{5};
    /// A firewall may hide the other node or refuse in its name. A conflict that gossip repeats for
    /// so long is real, since a dead member is declared dead sooner.
    static constexpr Duration hidden_after = std::chrono::seconds{40};
    /// A cluster has one or two conflicts; others may invent thousands.
    static constexpr std::size_t conflicts_max = 32;

    /// `is_configured`: the name is from the configuration file.
    NameConflicts(std::string name, const Endpoint& self, bool is_configured);

    void handle_event(Instant now, const swim::MemberEvent& event);
    void handle_conflict(Instant now, const swim::NameConflict& conflict);
    void handle_answer(Instant now, const swim::NameAnswered& answer);

    /// Ends the time in which this node is new, unless its name is contested already. `setup` calls
    /// it, so that the name that it prints is final.
    void keep_name();

    void handle_deadline(Instant now);
    [[nodiscard]] std::optional<NameAction> poll_action() { return actions_.take(); }
    [[nodiscard]] Instant next_deadline() const;

    /// A conflict that has been told and still stands, first of all one about our own name. Null:
    /// none.
    [[nodiscard]] const swim::NameConflict* standing() const;
    /// Whether another node claims our name, even if that is not confirmed yet.
    [[nodiscard]] NameStatus status() const;

  private:
    struct Case {
        swim::NameConflict conflict;
        Instant since;
        Instant heard_at;
        Instant ask_at;
        std::optional<Instant> absent_since{};  ///< The other node does not answer to the name.
        Instant listened_at{};                  ///< The last SyncWithMember.
        bool is_told = false;
    };
    using Claim = std::pair<std::string, Endpoint>;  ///< A name, and where it is claimed.

    [[nodiscard]] bool is_ours(const Case& each) const;
    [[nodiscard]] bool may_give_way(const Case& each) const;
    void handle_absence(Instant now, const Claim& claim, Case& absent);
    void handle_real(Instant now, Case& real);

    std::string name_;
    Endpoint self_;
    bool is_configured_;
    bool is_kept_ = false;
    std::optional<Instant> met_at_;
    std::map<Claim, Case> cases_;
    ActionQueue<NameAction> actions_;
};
static_assert(Machine<NameConflicts>);

}  // namespace scrimp::app

// Finds members that do not run at the address that they announce, so that they get no requests.
// The address may be a typo or belong to another machine by now, and some addresses, such as
// loopback, exist on many machines.
//
//   unspecified, link-local, multicast, ────► refused, and never asked
//   or of a cloud's metadata service
//   loopback ───────────────────────────────► refused, unless the balancer advertises loopback too
//   address of the balancer's own machine ──► refused, unless the member answers there
//   any other, of a new member ─────────────► refused until the member has answered there
//   address and port of another member ─────► both are asked; a member that does not answer, is
//                                             suspected or only remembered gives way to a sure one
//
// Cost: O(log members) an event, and O(members at the address) if several announce one address. A
// member is asked only while its address is in question: at its events, then every 5 to 80 s.
// Source: our own; RFC 5227 also detects address conflicts by asking.
#pragma once

#include <cstddef>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/endpoint.h"
#include "base/machine.h"
#include "swim/deadlines.h"

namespace scrimp::service {

/// Whether no member, and no device of a member, can be there.
[[nodiscard]] bool is_no_host(const Endpoint& endpoint);

struct OwnHost {
    /// The balancer advertises a loopback address, so the whole cluster is on this machine.
    bool advertises_loopback = true;
    std::vector<Endpoint> addresses{};  ///< Of all interfaces, with port 0, sorted.
    friend bool operator==(const OwnHost&, const OwnHost&) = default;
};

/// Asks at `endpoint` whether the member runs there (swim::Node::ask_name). handle_answer() takes
/// the result.
struct AskName {
    std::string member_name;
    Endpoint endpoint;
    friend bool operator==(const AskName&, const AskName&) = default;
};

class AddressClaims {
  public:
    void set_host(Instant now, OwnHost host);
    /// The cluster reports the member at `endpoint`. If not `confirmed`, the address is only
    /// remembered from before a restart.
    void handle_member(Instant now, const std::string& name, const Endpoint& endpoint,
                       bool confirmed = true);
    /// The balancer itself, which serves applications of its own machine: it is there.
    void handle_self(Instant now, const std::string& name, const Endpoint& endpoint);
    /// A remembered member was refused before the restart as well.
    void distrust(Instant now, const std::string& name);
    /// The cluster suspects that the member is dead.
    void handle_suspected(const std::string& name);
    void handle_gone(const std::string& name);
    /// The result of AskName; nullopt if it is inconclusive. `is_probed`: gossip's latest probe of
    /// the member was answered, which is enough where no connection passes.
    void handle_answer(Instant now, const std::string& name, const Endpoint& endpoint,
                       std::optional<bool> is_there, bool is_probed = false);
    /// All members count as remembered until the cluster reports them again.
    void handle_blackout();
    void handle_deadline(Instant now);
    [[nodiscard]] std::optional<AskName> poll_action();
    [[nodiscard]] Instant next_deadline() const { return asks_.next(); }

    /// Why the member gets no requests at its address. The text stays the same while the cause
    /// does. An empty text means that the first answer is still awaited.
    [[nodiscard]] std::optional<std::string> refusal(const std::string& name) const;
    /// Whether the first answer is still awaited.
    [[nodiscard]] bool is_awaited(const std::string& name) const { return refusal(name) == ""; }
    /// Whether another member runs at this member's address.
    [[nodiscard]] bool is_displaced(const std::string& name) const;
    /// Whether refusals of known members may have changed since the previous call.
    [[nodiscard]] bool take_changed() { return std::exchange(changed_, false); }

  private:
    struct Claim {
        Endpoint endpoint;
        bool is_confirmed = false;
        bool is_suspected = false;
        bool is_self = false;           ///< The balancer itself, which nobody needs to ask.
        bool is_asked = false;          ///< An AskName is under way.
        bool is_known = false;          ///< It was remembered there, or has answered.
        bool is_outdated = false;       ///< Another member has come since that AskName.
        bool is_current = false;        ///< It has answered since the latest member came.
        bool awaits_others = false;     ///< Until those that were there before have answered.
        std::optional<bool> answers{};  ///< The latest conclusive answer.
        Duration pause{};               ///< Until the next AskName.
        Instant ask_again_at{};         ///< Unless the member answers.

        [[nodiscard]] bool is_doubtful() const {
            return !is_confirmed || is_suspected || answers == false;
        }
    };
    using Claims = std::map<std::string, Claim>;

    [[nodiscard]] bool is_own(const Endpoint& endpoint) const;
    [[nodiscard]] bool is_unproven(const Claim& claim) const;
    [[nodiscard]] bool is_in_question(const Claim& claim) const;
    void ask(Instant now, const std::string& name, Claim& claim);
    void ask_all_at(Instant now, const Endpoint& endpoint);
    [[nodiscard]] std::ptrdiff_t count_asked_at(const Endpoint& endpoint) const;
    void overtake_others(const Endpoint& endpoint);
    void end_waits(const Endpoint& endpoint, bool in_vain = false);
    void choose_holder(const Endpoint& endpoint);
    [[nodiscard]] bool holds_address(const Claim& claim) const;
    [[nodiscard]] const std::string* displacer_of(const Claim& claim) const;

    OwnHost host_;
    Claims claims_;
    std::multimap<Endpoint, Claims::iterator> at_;
    std::map<Endpoint, Claims::iterator> holders_;  ///< Of endpoints with several members.
    swim::Deadlines<std::string> asks_;
    ActionQueue<AskName> actions_;
    bool changed_ = false;
};
static_assert(Machine<AddressClaims>);

}  // namespace scrimp::service

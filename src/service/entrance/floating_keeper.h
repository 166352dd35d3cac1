// Decides when a balancer takes the floating address. The cloud knows one holder, and a probe of
// the address tells which balancer that is.
//
// The address is taken when it is gone (probes.h), or when its holder offers it: the holder stops,
// or says that it is cut off from all backends. Balancers take turns in the order of their ids.
// Each waits a minute after a move, and twice as long each time, so that a split does not move it
// to and fro.
#pragma once

#include <optional>
#include <string>
#include <utility>
#include <variant>

#include "base/machine.h"
#include "service/entrance/probes.h"

namespace scrimp::service {

/// For the operator's command, and for a hand-over.
inline constexpr Duration floating_move_longest = std::chrono::minutes{1};

/// Runs the operator's command. handle_taken() must follow.
struct TakeAddress {};
using FloatingAction = std::variant<TakeAddress, ProbeAddress, EntranceNotice, HandedOver>;

struct FloatingView {
    std::string holder{};  ///< The id of the last one known; empty: none is.
    std::optional<bool> answers{};
    std::string failure{};  ///< Of the last attempt, while the address does not answer.
    Instant next_try{};
};

class FloatingKeeper {
  public:
    FloatingKeeper(std::string address, std::string self)
        : address_(std::move(address)), self_(std::move(self)) {}

    void handle_facts(Instant now, const BalancerFacts& facts);
    /// `holder`: the id of the balancer that has answered; empty: none has.
    void handle_probed(Instant now, const std::string& holder);
    /// `failure` is empty after a success.
    void handle_taken(Instant now, const std::string& failure);
    /// Waits until another balancer has the address, if there is one. HandedOver follows.
    void hand_over(Instant now);
    void handle_deadline(Instant now);
    [[nodiscard]] std::optional<FloatingAction> poll_action() { return actions_.take(); }
    [[nodiscard]] Instant next_deadline() const { return std::min(probes_.due(), give_up_at_); }

    [[nodiscard]] FloatingView view() const {
        return {holder_, probes_.answers(), failure_, paused_until_};
    }

  private:
    [[nodiscard]] bool gives_up_address(const std::string& balancer) const {
        return facts_.leaving.contains(balancer) || facts_.cut_off.contains(balancer);
    }
    [[nodiscard]] bool is_due(Instant now) const;

    std::string address_;
    std::string self_;
    BalancerFacts facts_;
    Probes probes_;
    Instant started_at_ = never;
    std::string holder_;
    Instant offered_since_ = never;  ///< `never` while the holder wants to keep the address.
    bool is_taking_ = false;
    std::string failure_;
    Duration pause_{};
    Instant paused_until_{};
    bool is_leaving_ = false;
    Instant give_up_at_ = never;
    ActionQueue<FloatingAction> actions_;
};
static_assert(Machine<FloatingKeeper>);

}  // namespace scrimp::service

// The tunnel's part of plan_setup(): whether the machine is in it, and with which key and address.
//
// A backend joins it if its balancer reaches it on no private network, and a balancer if the
// cluster has one. On a backend, --address says that it is reached without.
#pragma once

#include <optional>
#include <string>

#include "app/cluster/grant.h"
#include "app/setup/setup.h"
#include "service/tunnel/peer_exchange.h"

namespace scrimp::app {

class TunnelPlanner {
  public:
    /// `wanted` is the main file as it is to be. All must outlive the planner.
    TunnelPlanner(const SetupWishes& wishes, Json& wanted, SetupPlan& plan)
        : wishes_(wishes), wanted_(wanted), plan_(plan) {}

    void note_grant(const Grant& grant);
    /// Takes the tunnel out of the file, and the node's address if that is in it.
    void leave();
    /// Puts the tunnel into the file if there is to be one. `is_repeated`: the machine has this
    /// role already.
    [[nodiscard]] Result<void> choose(bool is_repeated);
    /// Makes the tunnel address the one that the node announces.
    void announce_address();
    /// Makes this machine known to a balancer, and puts the peers into the plan, whose
    /// configuration must be made. Returns false if the key was refused: the file has a new one
    /// then.
    [[nodiscard]] Result<bool> join();

    /// Nothing without a tunnel.
    [[nodiscard]] const std::optional<Endpoint>& address() const { return address_; }
    [[nodiscard]] bool announces_address() const;

  private:
    [[nodiscard]] bool is_wished() const;
    [[nodiscard]] Result<void> describe(Json tunnel);
    void use_key(const std::string& public_key);
    void use_new_key();

    const SetupWishes& wishes_;
    Json& wanted_;
    SetupPlan& plan_;
    std::optional<service::TunnelOffer> offer_;
    std::optional<Endpoint> address_;
    bool has_grant_ = false;
    bool is_far_ = false;       ///< The balancer that has answered is reached only by its tunnel.
    bool keeps_peers_ = false;  ///< The machine was in this tunnel before, with this key.
};

}  // namespace scrimp::app

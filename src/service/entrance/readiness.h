// Decides whether visitors should come to this balancer, and makes the facts for its keepers.
//
// A balancer that reaches no backend is cut off if another one says that it does, or if gossip has
// lost all others too. If the others reach none either, the backends are down: then all balancers
// stay, and show the error page.
#pragma once

#include <chrono>
#include <map>
#include <set>
#include <string>

#include "service/entrance/probes.h"
#include "text/struct_fields.h"

namespace scrimp::service {

/// Other balancers notice the loss of a backend within this time.
inline constexpr Duration cut_off_after = std::chrono::seconds{30};

class Readiness {
  public:
    struct Own {
        bool has_met_cluster = false;
        bool proxy_has_sites = false;
        std::string awaited_certificate{};  ///< A domain; empty if none is awaited.
        bool lacks_backends = false;        ///< It has sites, and reaches none of their backends.
        std::set<std::string> living{};     ///< As in BalancerFacts.
    };
    /// What another balancer has answered.
    struct Peer {
        bool is_leaving = false;
        bool reaches_backends = false;
        bool is_cut_off = false;
    };

    void handle_answer(const std::string& balancer, const Peer& peer) { peers_[balancer] = peer; }
    /// The result lacks the state of the proxy, the addresses and the clusters.
    [[nodiscard]] BalancerFacts update(Instant now, const Own& own);

  private:
    std::map<std::string, Peer> peers_;
    Instant lacks_backends_since_ = never;
};

void visit_fields(StructFields& json, Readiness::Peer& peer);

/// The call between balancers. Without `asks` it says that something has changed. That is a claim,
/// so the receiver asks.
struct EntranceCall {
    bool asks = false;
};
void visit_fields(StructFields& json, EntranceCall& call);

}  // namespace scrimp::service

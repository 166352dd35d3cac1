// The facts from which judgement.h derives the state of each site and the list of problems.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "admin/judgement/barriers.h"
#include "admin/judgement/facts.h"
#include "admin/judgement/tunnel.h"
#include "problems/problem.h"
#include "service/sites/login_watch.h"

namespace scrimp::admin {

struct Situation {
    std::int64_t now = 0;
    std::string node_name{};
    bool is_known = false;      ///< Whether others know an address of this node.
    std::size_t alive = 0;      ///< Members, this node included.
    bool may_be_alone = false;  ///< A balancer that serves applications of its own machine.
    std::uint16_t gossip_port = 0;
    Problem unreadable{};        ///< Set if packets arrive that this node cannot read.
    std::string search_error{};  ///< Why the latest search for the cluster failed; may be empty.
    const TunnelStatus* tunnel = nullptr;  ///< Null if this node has no tunnel.
    const RoutesView* routes = nullptr;    ///< Null on a backend.
    const RolloutStatus* rollout = nullptr;
    std::string proxy{};                ///< "nginx"; on a balancer only.
    std::vector<OwnApplication> own{};  ///< On a backend only.
    std::vector<service::Refusal>
        own_refusals{};                  ///< On a backend; `member_name` is the balancer's.
    std::vector<FaultRow> own_faults{};  ///< As other balancers report them.
    std::size_t balancers = 0;           ///< The living balancers.
    std::vector<OfflineRow> offline{};
    std::vector<Problem> reported{};  ///< What the other subsystems of the node report.
    std::vector<Problem> delivery{};  ///< Why balancers do not serve this node's latest change.
    /// Explains failed requests and the proxy's silence: it has run out of connections, or another
    /// program has replaced it.
    std::optional<Problem> proxy_failure{};
    /// The sites whose authentication service allows anonymous requests.
    std::vector<service::OpenLogin> open_logins{};
    /// On a backend: what other balancers report in service::BackendReport::still_served.
    std::set<std::string> still_served{};
    std::vector<FaultRow> own_withheld{};  ///< Likewise, from service::BackendReport::withheld.
    std::vector<Barrier> barriers{};
};

}  // namespace scrimp::admin

// Lists the node names that a balancer tells a new machine not to take: those of members, of
// offline machines, and of machines that have shut down but still have sites or a tunnel key.
#pragma once

#include <cstddef>
#include <deque>
#include <functional>
#include <span>
#include <string>
#include <vector>

#include "admin/judgement/facts.h"
#include "service/admission/used_name.h"
#include "service/sites/site_memory.h"
#include "service/tunnel/peers.h"
#include "swim/types.h"

namespace scrimp::app {

class UsedNames {
  public:
    /// The number of machines whose address is remembered after they have left.
    static constexpr std::size_t departed_max = 256;

    struct Sources {
        std::span<const swim::Member> members;
        std::span<const admin::OfflineRow> offline;
        std::span<const admin::OfflineRow> absent_balancers;
        std::span<const service::SiteRecord> vacant_sites;
        const service::TunnelPeers* tunnel_peers;  ///< Null without a tunnel.
        /// True if the machine was removed with `force-leave`, which frees its name.
        std::function<bool(const std::string& name)> is_forgotten;
    };

    void handle_event(const swim::MemberEvent& event);
    /// Offline machines come first, since gossip does not reveal a conflict with them.
    [[nodiscard]] std::vector<service::UsedName> list(const Sources& sources) const;

  private:
    /// The latest first. The address identifies a machine that is reinstalled after a shutdown.
    std::deque<service::UsedName> departed_;
};

}  // namespace scrimp::app

// Keeps what this node announces: its applications with their conditions and weights.
#pragma once

#include <vector>

#include "app/backend/backend.h"
#include "app/balancer/registry_driver.h"
#include "app/cluster/session.h"
#include "app/config/config.h"
#include "app/tunnel/tunnel_driver.h"
#include "service/application/go_balancers.h"

namespace scrimp::app {

class Announcer {
  public:
    /// `config` is the one of the start, and must outlive the announcer.
    explicit Announcer(const Config& config) : config_(config), go_balancers_(config.node_name) {}

    /// The tunnel learns of each later announcement, and may change it.
    void set_tunnel(TunnelDriver* tunnel) { tunnel_ = tunnel; }
    /// Makes the announcement again from the `live` configuration, and returns whether it has
    /// changed. `backend` may be null. After a failure the old announcement stays.
    [[nodiscard]] Result<bool> update(const Config& live, const Backend* backend,
                                      const service::SiteMemory& changes = {});
    [[nodiscard]] const OwnAnnouncement& current() const { return current_; }
    /// This node at `endpoint`, as the snapshot stores a member.
    [[nodiscard]] service::SnapshotMember as_member(const Endpoint& endpoint) const;
    /// Gives `routes` the applications of its own machine, which is at `endpoint`.
    void route_locally(const Config& live, const Backend& backend, const Endpoint& endpoint,
                       RegistryDriver& routes);
    /// A backend gives them the members that it remembers, and all member events.
    [[nodiscard]] service::GoBalancers& go_balancers() { return go_balancers_; }

  private:
    [[nodiscard]] std::vector<service::Name> hide_from_go_balancers(const Config& live,
                                                                    const Backend& backend);

    const Config& config_;
    TunnelDriver* tunnel_ = nullptr;
    service::GoBalancers go_balancers_;
    std::vector<service::GoBalancers::Hidden> hidden_;  ///< As it was logged.
    service::MetadataCache encoded_;
    OwnAnnouncement current_;
};

}  // namespace scrimp::app

// Keeps applications from balancers of the original that would stop them. Such a balancer writes an
// upstream for each different announcement of a name, and its nginx refuses two upstreams of one
// name, and everything else with them. So while one is in the cluster, backends that announce a
// name differently must not all be seen by it: those that come later hide the application from it
// (AnnouncementExtras::hidden). Other balancers see no difference.
//
// If nobody is seen yet and several wait, the first by the member's name is next.
// Cost: the metadata of each member event is decoded once, and once more if there is such a
// balancer.
#pragma once

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/bytes.h"
#include "service/application/application.h"
#include "swim/types.h"

namespace scrimp::service {

class GoBalancers {
  public:
    /// `self`: the name of this node.
    explicit GoBalancers(std::string self) : self_(std::move(self)) {}

    /// Returns whether hide() may decide differently now.
    [[nodiscard]] bool handle_event(const swim::MemberEvent& event);
    /// A member that an earlier run of this node knew.
    void remember(const std::string& name, ByteView metadata);

    struct Hidden {
        Name application;
        std::string balancer;  ///< One of those that do not see it.
        std::string backend;   ///< One that announces it differently.
        friend bool operator==(const Hidden&, const Hidden&) = default;
    };
    /// Decides what to hide of `own`, which is applications_for_the_original() of this backend. The
    /// caller announces the result.
    [[nodiscard]] std::vector<Hidden> hide(const std::vector<Application>& own);

  private:
    struct Backend {
        Bytes metadata;
        bool is_read = false;
        // Of the names that this backend serves:
        std::vector<Application> seen{};
        std::vector<Application> hidden{};
    };

    void read(Backend& backend) const;
    /// A backend for whose sake `own` is hidden; empty: none.
    [[nodiscard]] std::string rival_of(const Application& own) const;

    std::string self_;
    std::set<std::string> balancers_;
    std::map<std::string, Backend> backends_;
    std::set<Name> names_;  ///< Of our applications.
    std::set<Name> shown_;  ///< Those that we did not hide the last time.
};

}  // namespace scrimp::service

// Produces a balancer's alerts about the other balancers. One that has failed or has shut down is
// reported once it has been absent for the configured delay, so that a reboot is not.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "admin/judgement/facts.h"
#include "admin/judgement/notifier.h"
#include "base/time.h"

namespace scrimp::admin {

class BalancerWatch {
  public:
    /// `living` and `absent` are the other balancers. An absent balancer is not reported if there
    /// are as many living ones as before it went away.
    [[nodiscard]] std::vector<Alert> update(Instant now, Duration delay,
                                            const std::vector<std::string>& living,
                                            const std::vector<OfflineRow>& absent);

  private:
    /// Counts from this node's start at the earliest, since it may have been offline itself.
    std::map<std::string, Instant> absent_since_;
};

}  // namespace scrimp::admin

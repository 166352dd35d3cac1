#include "admin/judgement/balancer_watch.h"

#include <utility>

#include "problems/cluster_kinds.h"

namespace scrimp::admin {
namespace {

Alert balancer_alert(const std::string& name, bool is_offline) {
    const std::string state =
        is_offline ? "offline. Check that it is running and connected to the network. If you have "
                     "removed it on purpose, run `scrimplb force-leave " +
                         name + "`."
                   : "online again.";
    return {.key = "balancer " + name,
            .is_bad = is_offline,
            .text = "The balancer " + name + " is " + state,
            .code = std::string(problems::machine_offline.code)};
}

}  // namespace

std::vector<Alert> BalancerWatch::update(Instant now, Duration delay,
                                         const std::vector<std::string>& living,
                                         const std::vector<OfflineRow>& absent) {
    std::vector<Alert> alerts;
    alerts.reserve(living.size() + absent.size());
    for (const std::string& name : living) alerts.push_back(balancer_alert(name, false));
    auto before = std::exchange(absent_since_, {});
    for (const OfflineRow& row : absent) {
        if (row.peers_before > 0 && living.size() >= row.peers_before) continue;
        const Instant since = before.try_emplace(row.name, now).first->second;
        absent_since_[row.name] = since;
        if (now - since >= delay) alerts.push_back(balancer_alert(row.name, true));
    }
    return alerts;
}

}  // namespace scrimp::admin

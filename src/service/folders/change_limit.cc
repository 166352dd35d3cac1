#include "service/folders/change_limit.h"

namespace scrimp::service {

void FolderChangeLimit::apply(Instant now, const FolderPlans& current, FolderPlans& next) {
    std::erase_if(paid_until_, [now](const auto& each) { return each.second <= now; });
    postponed_.clear();
    std::set<std::string> charged;
    for (auto& [site, plan] : next) {
        const auto earlier = current.find(site);
        if (earlier == current.end() || earlier->second->access == plan->access ||
            charged.contains(site.folder))
            continue;
        Instant& paid_until = paid_until_.try_emplace(site.folder, now).first->second;
        if (paid_until + pause > now + (burst * pause)) {
            postponed_.insert(site.folder);
            plan = earlier->second;
        } else {
            paid_until += pause;
            charged.insert(site.folder);
        }
    }
}

}  // namespace scrimp::service

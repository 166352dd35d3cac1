#include "plan/sites/overruled.h"

#include <fmt/format.h>

#include "service/application/access_control.h"
#include "text/text_format.h"

namespace scrimp::plan {

std::string overruled_text(const service::OverruledOption& option, const std::string& domain,
                           const std::string& balancer) {
    const std::string site = domain + option.path;
    if (!option.machines.empty()) {
        return fmt::format(
            "{} of {} is not the same on {}, so this machine's value is not applied. Use `scrimplb "
            "set` or `unset` to set the same value on all machines that serve the site",
            option.key, site, shortened_list(option.machines));
    }
    if (!service::is_access_key(option.key)) {
        return fmt::format("the 'applications' setting on {} overrides {} of {}: change it there",
                           balancer, option.key, site);
    }
    return fmt::format(
        "{0} has its own rule for {1} of {2}, from a former backend or from its 'applications' "
        "setting. To remove the rule, run `scrimplb release {3}{4}` on {0}, or change that setting",
        balancer, option.key, site, domain, option.path.empty() ? "/" : option.path);
}

}  // namespace scrimp::plan

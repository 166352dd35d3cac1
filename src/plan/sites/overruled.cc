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
            "{} of {} is not the same on {}, so the value of this machine is not in force: give "
            "all its machines the same, by `scrimplb set` or `unset`",
            option.key, site, shortened_list(option.machines));
    }
    if (!service::is_access_key(option.key)) {
        return fmt::format("'applications' on {} replaces {} of {}: change it there", balancer,
                           option.key, site);
    }
    return fmt::format(
        "{0} has its own rule for {1} of {2}, from an earlier backend or its 'applications': to "
        "end it, run `scrimplb release {3}{4}` on {0}, or change that key",
        balancer, option.key, site, domain, option.path.empty() ? "/" : option.path);
}

}  // namespace scrimp::plan

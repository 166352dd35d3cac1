#include "plan/sites/lasting_problems.h"

#include "problems/cluster_kinds.h"
#include "problems/proxy_kinds.h"
#include "problems/site_kinds.h"

namespace scrimp::plan {

bool is_lasting(const Problem& problem) {
    return problem.is(problems::ip_forwarding_off) || problem.is(problems::docker_blocks_tunnel) ||
           problem.is(problems::port_in_use) || problem.is(problems::proxy_rejects_site) ||
           problem.is(problems::auth_allows_everyone);
}

bool is_delivery_delay(const ProblemKind& kind) {
    return &kind == &problems::change_pending || &kind == &problems::balancer_silent;
}

}  // namespace scrimp::plan

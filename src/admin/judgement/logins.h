// Judges the sites whose login service is down, or admits anonymous visitors
// (service/sites/login_watch.h).
#pragma once

#include <vector>

#include "admin/judgement/site.h"
#include "service/sites/login_watch.h"

namespace scrimp::admin {

/// Gives the sites of a login service that is down its problem. `sites` begins with those
/// of `routes`.
void judge_login_services(const std::vector<RouteRow>& routes, std::vector<Site>& sites);

/// Marks the closed sites of `open` as down, and the others as degraded.
void judge_logins(const std::vector<service::OpenLogin>& open, std::vector<Site>& sites);

}  // namespace scrimp::admin

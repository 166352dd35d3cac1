// Judges the sites whose login service is down, or admits anonymous visitors
// (service/routing/login_watch.h).
#pragma once

#include <vector>

#include "admin/judgement/site.h"
#include "service/application/application.h"

namespace scrimp::admin {

/// Gives the sites of a login service that is down its problem. `sites` begins with those
/// of `routes`.
void judge_login_services(const std::vector<RouteRow>& routes, std::vector<Site>& sites);

/// Makes the sites of `open` degraded, unless they are down.
void judge_logins(const std::vector<service::Application>& open, std::vector<Site>& sites);

}  // namespace scrimp::admin

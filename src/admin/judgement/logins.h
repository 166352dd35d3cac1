// Judges the sites whose login admits anonymous visitors (service/routing/login_watch.h).
#pragma once

#include <vector>

#include "admin/judgement/judgement.h"
#include "service/application/application.h"

namespace scrimp::admin {

/// `site` is one of service::login_sites().
[[nodiscard]] Notice open_login_notice(const service::Application& site);

/// Makes the sites of `open` degraded, unless they are down.
void judge_logins(const std::vector<service::Application>& open, std::vector<Site>& sites);

}  // namespace scrimp::admin

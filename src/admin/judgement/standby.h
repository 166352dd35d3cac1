// Judges the standbys of a site: whether one is in use, and whether one could take over.
#pragma once

#include "admin/judgement/facts.h"
#include "admin/judgement/site.h"

namespace scrimp::admin {

[[nodiscard]] StandbyState judge_standby(const RouteRow& route);

}  // namespace scrimp::admin

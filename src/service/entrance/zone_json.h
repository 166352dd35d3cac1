// A DnsZone as a member of a request to scrimplb-fetch.
#pragma once

#include "service/entrance/records.h"

namespace scrimp::service {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(DnsZone, provider, name, config)

}  // namespace scrimp::service

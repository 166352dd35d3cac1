// Explains why a balancer does not apply an option as this machine announces it.
#pragma once

#include <string>

#include "service/routing/overruled.h"

namespace scrimp::plan {

/// A sentence with the cause and the fix.
[[nodiscard]] std::string overruled_text(const service::OverruledOption& option,
                                         const std::string& domain, const std::string& balancer);

}  // namespace scrimp::plan

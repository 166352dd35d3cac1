// The notes in `status` about containers that have only another proxy's labels.
#pragma once

#include <vector>

#include "app/config/container_file.h"
#include "problems/problem.h"

namespace scrimp::app {

[[nodiscard]] std::vector<Problem> container_approval_notes(const ContainerReport& report,
                                                            bool is_balancer);

}  // namespace scrimp::app

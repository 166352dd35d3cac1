// Kept for programs written against version 0.2. Scrimp LB now uses problems/problem.h.
#pragma once

#include <string>

namespace scrimp::app {

/// Connections that the proxy will close because they have outlived a reload.
struct EndingConnections {
    std::string fact;
    std::string remedy;
};

}  // namespace scrimp::app

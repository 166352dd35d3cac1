// Kept for programs written against version 0.2. Scrimp LB now uses problems/problem.h.
#pragma once

#include <string>

namespace scrimp::admin {

struct Notice {
    std::string reason{};
    std::string remedy{};
    friend bool operator==(const Notice&, const Notice&) = default;
};

}  // namespace scrimp::admin

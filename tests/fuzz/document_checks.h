// The properties that the YAML and TOML fuzz targets check.
#pragma once

#include <cstddef>

#include "base/assert.h"
#include "text/formats/budget.h"
#include "text/json.h"

namespace scrimp::fuzz {

inline std::size_t count_values(const Json& value, std::size_t depth) {
    std::size_t count = 1;
    if (!value.is_structured()) return count;
    SCRIMP_ASSERT(depth < DocumentBudget::depth_max);
    for (const Json& each : value) count += count_values(each, depth + 1);
    return count;
}

inline void check_document(const Result<Json>& document) {
    SCRIMP_ASSERT(document ? count_values(*document, 0) <= DocumentBudget::values_max
                           : !document.error().message.empty());
}

}  // namespace scrimp::fuzz

// Compares who can reach what now with an earlier generation, for `config rollback`.
#pragma once

#include <string>
#include <vector>

namespace scrimp::service {
class Registry;
}

namespace scrimp::plan {

struct RollbackReview {
    std::vector<std::string> access{};  ///< See Review::access.
    std::string lost{};                 ///< Describes the protection that would be lost, if any.
};

/// `record` is the generation's guard record (service/routing/guards.h), which may be missing.
[[nodiscard]] RollbackReview review_rollback(const service::Registry& registry,
                                             const std::string& name, const std::string& record);

}  // namespace scrimp::plan

// Merges the lists of links that machines have changed without knowing of each other's change.
//
// The result has every link that no change has ended. If the history of a change is too short to
// show whether it has ended a link that it lacks, that link is dropped too.
#pragma once

#include <span>
#include <vector>

#include "service/sites/option_changes.h"

namespace scrimp::service {

struct MergedLinks {
    std::vector<ShareLink> links{};
    bool has_lost_link = false;  ///< A link was dropped although nobody is known to have ended it.
};

/// `changes` are concurrent changes of `share`, the latest first. Of two new links with the same
/// name, the later one replaces the other.
[[nodiscard]] MergedLinks merge_concurrent_links(std::span<const OptionChange* const> changes);

}  // namespace scrimp::service

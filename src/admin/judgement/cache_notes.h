// Tells the owner why a site's responses are not cached. That is information, and never a problem.
#pragma once

#include <string>
#include <string_view>

#include "proxy/generator/traffic.h"

namespace scrimp::admin {

/// Returns "`statement`, because CAUSE. FIX." for a reason, and "" for any other outcome. `site` is
/// for the suggested command.
[[nodiscard]] std::string uncached_note(std::string_view statement, proxy::CacheOutcome reason,
                                        std::string_view site);

/// Returns the X-Cache-Reason in a response's status line and headers, or Unknown.
[[nodiscard]] proxy::CacheOutcome cache_reason_in(std::string_view head);

}  // namespace scrimp::admin

// Lists the options of a site, for `scrimplb set SITE`.
#pragma once

#include <span>
#include <string>

#include "base/result.h"
#include "plan/sites/facts.h"
#include "service/input/site.h"
#include "text/key_spec.h"

namespace scrimp::plan {

/// The options that are set for the site and for its paths, the names of the other options, and the
/// commands that change them. `keys` are all keys of an application. Of a secret value, only the
/// names of its users or headers are shown.
[[nodiscard]] Result<std::string> list_options(const service::Site& site, const MachineFacts& facts,
                                               std::span<const KeySpec> keys);

}  // namespace scrimp::plan

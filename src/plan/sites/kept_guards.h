// Carries the guards of a site's previous file over to the file that `serve` writes in a script.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "plan/sites/facts.h"

namespace scrimp::plan {

/// Links cannot be typed again, so `serve` keeps them also at a terminal.
enum class KeptGuards : std::uint8_t { None, Links, All };

/// Gives `file` the guards and bans of `previous` that it omits, with their values in force.
/// Returns them as "allow of shop.example/admin". If the guards cannot be combined with the new
/// options, the file is left as it is, and the command's review reports them as dropped.
[[nodiscard]] std::vector<std::string> keep_guards(ApplicationFile& file,
                                                   const LocalApplication& previous,
                                                   const std::string& domain,
                                                   const MachineFacts& facts, KeptGuards which);

}  // namespace scrimp::plan

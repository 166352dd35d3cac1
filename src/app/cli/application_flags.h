// The keys of an application as flags of `scrimplb serve`.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "app/cli/verb.h"

namespace scrimp::app {

/// Every key that the two arguments do not give. `typed` gets the values by key, and must outlive
/// the parsing.
void add_application_flags(CLI::App& command,
                           std::map<std::string, std::vector<std::string>>& typed);

}  // namespace scrimp::app

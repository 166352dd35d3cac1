// Converts the settings of a YAML or TOML file to labels.
#pragma once

#include "service/containers/container.h"

namespace scrimp::app {

/// As Traefik's labels spell the same: keys in lower case with dots, lists with commas, and "true"
/// for an empty section.
[[nodiscard]] service::Labels as_labels(const Json& settings);

}  // namespace scrimp::app

// Reads YAML and TOML. All scalars of YAML stay text, as they are in labels.
#pragma once

#include <string>

#include "service/containers/container.h"

namespace scrimp::app {

/// The error has the line, and nothing of the text.
[[nodiscard]] Result<Json> parse_yaml(const std::string& text);
[[nodiscard]] Result<Json> parse_toml(const std::string& text);

/// As Traefik's labels spell the same: keys in lower case with dots, lists with commas, and "true"
/// for an empty section.
[[nodiscard]] service::Labels as_labels(const Json& settings);

}  // namespace scrimp::app

// Suggests how to serve a container that has no labels for any proxy.
#pragma once

#include <string>

#include "app/containers/entries.h"

namespace scrimp::app {

/// The label to add, and the `serve` command if the container has a fixed published port. Empty if
/// the container has no port that may be a web server's, or if its labels exclude it.
[[nodiscard]] std::string serve_hint(const plan::Container& container, const ContainerHost& host);

}  // namespace scrimp::app

// The real Caddy on this machine.
#pragma once

#include "app/engines/common/engine.h"

namespace scrimp::app {

[[nodiscard]] const Engine& caddy_engine();

}  // namespace scrimp::app

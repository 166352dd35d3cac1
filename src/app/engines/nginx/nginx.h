// The real nginx on this machine.
#pragma once

#include "app/engines/common/engine.h"

namespace scrimp::app {

[[nodiscard]] const Engine& nginx_engine();

}  // namespace scrimp::app

// The real HAProxy on this machine.
#pragma once

#include "app/engines/common/engine.h"

namespace scrimp::app {

[[nodiscard]] const Engine& haproxy_engine();

}  // namespace scrimp::app

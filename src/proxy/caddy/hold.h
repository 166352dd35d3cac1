// Makes requests wait for a deployment in Caddy (proxy/generator/hold.h). Caddy's own retries would
// not keep new requests from the process that is about to stop, and have no limit in number.
#pragma once

#include <string>

#include "proxy/generator/generator.h"
#include "service/table/routing_table.h"

namespace scrimp::proxy {

/// A handler, as JSON, behind which the requests of a held route continue when they are released.
[[nodiscard]] std::string caddy_hold(const RenderOptions& options, const service::Route& route);

}  // namespace scrimp::proxy

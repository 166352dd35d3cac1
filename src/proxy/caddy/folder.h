// The Caddy handlers that serve the files of a folder.
#pragma once

#include <string_view>

#include "service/routing/routing_table.h"
#include "text/json_writer.h"

namespace scrimp::proxy {

/// Writes to an open list of handlers, after the guards. `path`: the entry of `paths` that matched.
void write_caddy_folder(JsonWriter& json, const service::Route& route, std::string_view path);

}  // namespace scrimp::proxy

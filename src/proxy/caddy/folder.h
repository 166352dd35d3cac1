// The Caddy handlers that serve the files of a folder like a static host.
//
// Each candidate file has its own file_server, which passes the request on if the file is missing.
// Caddy's `file` matcher is not used: it reads a backslash in the path as an escape character, so
// it would find a guarded file under a path that the guard does not match.
#pragma once

#include "proxy/generator/folder_rules.h"
#include "service/application/options.h"
#include "service/folders/folder_access.h"
#include "text/json_writer.h"

namespace scrimp::proxy {

/// Writes to an open list of handlers, after the guards and the removal of the prefix.
void write_caddy_folder(JsonWriter& json, const service::Options& options, const FolderRules& rules,
                        const service::FolderAccess& access);

}  // namespace scrimp::proxy

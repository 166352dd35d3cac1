// Switches the logs of our nginx servers between the disk and memory, without a reload.
//
// A worker that writes to a stalled disk serves no request. So our servers name symbolic links
// instead of log files (proxy/nginx/logs.h). While the node runs, a link leads to a spool in
// memory, which the node copies to the log file (app/balancer/log_relay.h). Otherwise it leads to
// LINK.direct, and from there to the log file. SIGUSR1 makes nginx follow the links again.
//
// Only root can write to the directories of the links and the spools. A spool normally lies
// directly in /run, so that nginx can start after a power failure has left a link to it.
#pragma once

#include <string>
#include <vector>

#include "app/engines/common/engine.h"
#include "proxy/nginx/http_block.h"

namespace scrimp::app {

/// Creates the missing log files and links, and notes in `http` which links the servers can use.
/// A link that leads to a spool is left as it is.
void prepare_nginx_logs(const CheckRequest& paths, const std::string& access_log,
                        proxy::NginxHttp& http);

/// See Engine::divert_logs().
[[nodiscard]] Result<std::vector<DivertedLog>> divert_nginx_logs(const CheckRequest& paths,
                                                                 const std::string& access_log);
/// See Engine::restore_logs().
void restore_nginx_logs(const CheckRequest& paths);

}  // namespace scrimp::app

// HAProxy's reports of requests: a log for the operator, counters for the daemon.
#pragma once

#include "proxy/generator/defaults.h"
#include "proxy/generator/generator.h"
#include "proxy/generator/traffic.h"
#include "service/application/application.h"

namespace scrimp::proxy {

// The access log that names the application and the backend of each request: a line of JSON, with
// the members of Caddy's own log, which GoAccess and lnav know.
//
// HAProxy writes no files, but sends lines to the socket of a log daemon. It keeps nothing of a
// request until its end, so the frontend's rules do that. Nothing of a request's headers is in the
// log but the host, the User-Agent and the Referer.

/// Writes to a frontend, before any rule that answers; nothing without an access_log_path.
void write_haproxy_access_log(Text& text, const RenderOptions& options);

/// Writes to the backend of an application, before any rule that answers.
void write_haproxy_application(Text& text, const service::Application& application);

// What HAProxy's stats socket tells of its requests (proxy/generator/traffic.h).
//
// It counts them anyway, so this costs nothing a request. A reload begins with new counts: what the
// old process served after the last question is missing. Latencies are estimated from its moving
// average.

[[nodiscard]] TrafficSource haproxy_traffic();

/// Writes a frontend for RenderOptions::traffic_socket that serves the statistics by HTTP. A stats
/// socket would not do: even at the lowest level it lets clients change maps.
void write_haproxy_statistics(Text& text, const RenderOptions& options);

}  // namespace scrimp::proxy

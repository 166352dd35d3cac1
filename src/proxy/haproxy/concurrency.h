// Limits a site's concurrent requests in HAProxy (see proxy/generator/concurrency.h).
//
// A server's `maxconn` would queue the excess, and a queued request still occupies a connection. So
// a stick table counts the requests, and the excess receives 503 and is disconnected.
#pragma once

#include "proxy/generator/generator.h"
#include "proxy/haproxy/backend.h"

namespace scrimp::proxy {

/// Writes the section with the stick table.
void write_haproxy_request_table(Text& text);

/// Writes the rules of an HTTP or TCP backend. They must follow its guards.
void write_haproxy_concurrency(Text& text, const HaproxyBackend& backend);

}  // namespace scrimp::proxy

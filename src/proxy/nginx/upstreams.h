// The upstream blocks of the applications that receive HTTP requests.
//
// Gossip removes failed backends. nginx's own ejection (max_fails) only protects requests in the
// seconds before that, and is short so that the last backend soon returns. A request that can be
// repeated is retried on another backend: see proxy/nginx/retries.h.
#pragma once

#include <string>
#include <string_view>
#include <vector>
#include "proxy/generator/generator.h"
#include "proxy/nginx/domains.h"
#include "proxy/nginx/sites.h"
#include "service/table/routing_table.h"

namespace scrimp::proxy {

/// Begins the comment that replaces the upstreams of a route which shares those of another one. The
/// names of both follow.
inline constexpr std::string_view nginx_shared_upstream_mark = "#upstream ";

/// Whether two routes with the same backends can use the same upstreams.
[[nodiscard]] bool have_equal_upstreams(const RenderOptions& options, const service::Route& one,
                                        const service::Route& other);

/// Writes the upstreams to the http block, together with each application's maps. `names`
/// contains the upstream name of each route.
void write_upstreams(Text& text, const service::RoutingTable& table, const RenderOptions& options,
                     const std::vector<std::string>& names, const NginxSites& sites,
                     const NginxDomains& domains);

}  // namespace scrimp::proxy

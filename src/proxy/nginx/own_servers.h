// The servers for domains that need locations of their own.
//
// A server takes about 200 kB, so sites share one if their locations are the same text once
// variables stand for upstream and name. A map sets these by the requested domain. What belongs to
// a single site stays in that text, and so keeps the site apart: a zone for rates, a sticky cookie,
// the addresses of `satisfy`. No list of such options exists that could miss one.
#pragma once

#include <cstddef>
#include <span>
#include <string_view>
#include <vector>

#include "proxy/generator/generator.h"
#include "proxy/nginx/servers.h"
#include "proxy/nginx/sites.h"
#include "proxy/nginx/tls.h"

namespace scrimp::proxy {

/// Begins a map from domains to the names of their applications.
inline constexpr std::string_view nginx_name_map = "map $host $scrimp_name_on_";

struct NginxOwnServer {
    const NginxPaths* paths;  ///< Of its first site.
    NginxTls::Choice certificate;
    NginxLeads names;        ///< Each with the route of its first path.
    bool is_shared = false;  ///< It has several sites.

    [[nodiscard]] NginxSiteChoice choice() const;
};

/// Points into `domains`. Cost: linear in the text that a server for each site would have.
[[nodiscard]] std::vector<NginxOwnServer> nginx_own_servers(const NginxDomains& domains,
                                                            const NginxSites& sites,
                                                            const NginxTls& tls);

/// Writes to the http block the variables of NginxOwnServer::choice().
void write_site_maps(Text& text, std::span<const NginxOwnServer> servers, const NginxSites& sites);

/// Writes the domains of a server block that has only one site.
void write_server_name(Text& text, const NginxLeads& names);

/// Writes to the open server block. No other server has this `number`, and none
/// has 0.
void write_names(Text& text, const NginxOwnServer& server, std::size_t number);

}  // namespace scrimp::proxy

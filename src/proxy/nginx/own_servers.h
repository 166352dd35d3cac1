// The servers for domains that need locations of their own.
//
// A server takes about 200 kB, so sites share one if their locations are the same text once
// variables stand for their values (site_values.h). What no variable can express stays in that
// text, and so keeps a site apart: its paths, timeouts and limits. No list of such
// options exists that could miss one.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <vector>

#include "proxy/generator/generator.h"
#include "proxy/nginx/servers.h"
#include "proxy/nginx/sites.h"
#include "proxy/nginx/tls.h"

namespace scrimp::proxy {

struct NginxOwnServer {
    struct Site {
        NginxTls::Domains domains;
        std::vector<std::string> entries;  ///< See NginxSiteValues::entries().
    };
    const NginxPaths* paths;  ///< Of its first site.
    NginxTls::Choice certificate;
    std::vector<Site> sites;

    [[nodiscard]] bool is_shared() const { return sites.size() > 1; }
    [[nodiscard]] NginxTls::Domains domains() const;
};

/// Points into `domains`. Cost: linear in the text that a server for each site would have.
[[nodiscard]] std::vector<NginxOwnServer> nginx_own_servers(const NginxDomains& domains,
                                                            const NginxSites& sites,
                                                            const NginxTls& tls);

/// Writes to the http block the variables of the shared servers.
void write_site_maps(Text& text, std::span<const NginxOwnServer> servers);

/// Writes the domains of a server block that has only one site.
void write_server_name(Text& text, const NginxTls::Domains& names);

/// Writes to the open server block. No other server has this `number`, and none
/// has 0.
void write_names(Text& text, const NginxOwnServer& server, std::size_t number);

}  // namespace scrimp::proxy

#include "proxy/nginx/own_servers.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "proxy/nginx/quoting.h"
#include "proxy/nginx/variables.h"

namespace scrimp::proxy {
namespace {

NginxSiteChoice choice_on(std::uint16_t port) {
    return {.address = fmt::format("$scrimp_on_{}_with_options", port),
            .name = fmt::format("$scrimp_name_on_{}", port)};
}

/// `client-ca` is a setting of the server, which its locations do not show. And a session must not
/// pass from one authority's site to another's.
bool asks_clients(const NginxPaths& paths, const NginxSites& sites) {
    const std::size_t route = paths.all.front().second;
    return !is_closed_in_nginx(route) && !sites.route(route).application.options->client_ca.empty();
}

/// Whether the map's one line for a domain is enough for all of these paths.
bool is_one_site(const NginxPaths& paths, const NginxSites& sites) {
    const std::size_t route = paths.all.front().second;
    return !is_closed_in_nginx(route) && !is_grpc(sites.route(route).application.protocol) &&
           std::ranges::all_of(paths.all,
                               [route](const NginxPath& each) { return each.second == route; });
}

/// A server for each certificate of these domains. Those too long for a map have further ones.
auto servers_of(const NginxPaths& paths, const NginxTls::Domains& names, const NginxSites& sites,
                const NginxTls& tls) {
    std::map<std::pair<NginxTls::Choice, bool>, NginxLeads> servers;
    const bool asks = asks_clients(paths, sites);
    const bool may_share = !asks && is_one_site(paths, sites);
    for (const service::Domain* name : names) {
        NginxTls::Choice certificate;
        if (!sites.is_plain(paths.port))
            certificate = asks ? tls.choose(*name) : tls.choose_shared(*name);
        const bool is_short = name->text().size() <= domain_bytes_in_default_bucket;
        servers[{certificate, may_share && is_short}].emplace_back(name, paths.all.front().second);
    }
    return servers;
}

void write_map(Text& text, std::string_view variable, const NginxLeads& leads,
               const auto& value_of) {
    if (leads.empty()) return;
    text.open(fmt::format("map $host {}", variable));
    text.line("hostnames;");
    for (const auto& [domain, route] : leads)
        text.line(fmt::format("{} {};", nginx_map_key(domain->text()), value_of(route)));
    text.close();
}

}  // namespace

NginxSiteChoice NginxOwnServer::choice() const {
    return is_shared ? choice_on(paths->port) : NginxSiteChoice{};
}

std::vector<NginxOwnServer> nginx_own_servers(const NginxDomains& domains, const NginxSites& sites,
                                              const NginxTls& tls) {
    std::vector<NginxOwnServer> servers;
    std::map<std::tuple<std::uint16_t, NginxTls::Choice, std::string>, std::size_t> by_locations;
    for (const auto& [paths, names] : domains.own) {
        for (auto& [kind, leads] : servers_of(paths, names, sites, tls)) {
            const auto& [certificate, may_share] = kind;
            std::size_t at = servers.size();
            if (may_share) {
                Text locations;
                sites.write(locations, paths, false, choice_on(paths.port));
                at = by_locations.try_emplace({paths.port, certificate, locations.take()}, at)
                         .first->second;
            }
            if (at == servers.size()) {
                servers.push_back({&paths, certificate, std::move(leads)});
            } else {
                servers[at].is_shared = true;
                servers[at].names.insert(servers[at].names.end(), leads.begin(), leads.end());
            }
        }
    }
    return servers;
}

void write_site_maps(Text& text, std::span<const NginxOwnServer> servers, const NginxSites& sites) {
    std::map<std::uint16_t, NginxLeads> by_port;
    for (const NginxOwnServer& server : servers) {
        if (!server.is_shared) continue;
        NginxLeads& leads = by_port[server.paths->port];
        leads.insert(leads.end(), server.names.begin(), server.names.end());
    }
    for (auto& [port, leads] : by_port) {
        write_map(text, choice_on(port).address, leads,
                  [&](std::size_t route) { return sites.address_of(route); });
        // Only the question for a password has the name.
        std::erase_if(leads, [&](const NginxLead& lead) {
            return sites.route(lead.second).application.options->basic_auth.empty();
        });
        write_map(text, choice_on(port).name, leads,
                  [&](std::size_t route) { return sites.route(route).application.name.text(); });
    }
}

void write_server_name(Text& text, const NginxLeads& names) {
    std::string list;
    for (const auto& [name, route] : names) list += " " + name->text();
    text.line(fmt::format("server_name{};", list));
}

void write_names(Text& text, const NginxOwnServer& server, std::size_t number) {
    if (!server.is_shared) return write_server_name(text, server.names);
    // The first name is that of requests without one, and so must be no application's.
    text.line(fmt::format("server_name _0{};", number));
    for (const auto& [name, route] : server.names)
        text.line(fmt::format("server_name {};", name->text()));
    write_line_if(text, fmt::format("{} = ''", server.choice().address), "return 400;");
}

}  // namespace scrimp::proxy

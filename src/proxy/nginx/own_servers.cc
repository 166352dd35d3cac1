#include "proxy/nginx/own_servers.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "proxy/nginx/quoting.h"
#include "proxy/nginx/site_values.h"
#include "proxy/nginx/variables.h"

namespace scrimp::proxy {
namespace {

/// `client-ca` is a setting of the server, which its locations do not show. And a session must not
/// pass from one authority's site to another's.
bool asks_clients(const NginxPaths& paths, const NginxSites& sites) {
    const std::size_t route = paths.all.front().second;
    return !is_closed_in_nginx(route) && !sites.route(route).application.options->client_ca.empty();
}

bool has_grpc(const NginxPaths& paths) {
    return std::ranges::any_of(paths.host->rules(), [](const service::RouteMatcher& rule) {
        return is_grpc(rule.application->protocol);
    });
}

/// A server for each certificate of these domains. Those too long for a map have further ones.
auto servers_of(const NginxPaths& paths, const NginxTls::Domains& names, const NginxSites& sites,
                const NginxTls& tls) {
    std::map<std::pair<NginxTls::Choice, bool>, NginxTls::Domains> servers;
    const bool asks = asks_clients(paths, sites);
    const bool may_share = !asks && !has_grpc(paths);
    for (const service::Domain* name : names) {
        NginxTls::Choice certificate;
        if (!sites.is_plain(paths.port))
            certificate = asks ? tls.choose(*name) : tls.choose_shared(*name);
        const bool is_short = name->text().size() <= domain_bytes_in_default_bucket;
        servers[{certificate, may_share && is_short}].push_back(name);
    }
    return servers;
}

}  // namespace

NginxTls::Domains NginxOwnServer::domains() const {
    NginxTls::Domains all;
    for (const Site& site : sites) all.insert(all.end(), site.domains.begin(), site.domains.end());
    return all;
}

std::vector<NginxOwnServer> nginx_own_servers(const NginxDomains& domains, const NginxSites& sites,
                                              const NginxTls& tls) {
    std::vector<NginxOwnServer> servers;
    std::map<std::tuple<std::uint16_t, NginxTls::Choice, std::string>, std::size_t> by_locations;
    for (const auto& [paths, names] : domains.own) {
        Text text;
        NginxSiteValues values(paths.port);
        sites.write(text, paths, /*has_challenges=*/true, values);
        const std::string locations = text.take();
        for (auto& [kind, its_names] : servers_of(paths, names, sites, tls)) {
            const auto& [certificate, may_share] = kind;
            std::size_t at = servers.size();
            // write_names() needs a variable to recognize a request without a domain.
            if (may_share && !values.entries().empty()) {
                at = by_locations.try_emplace({paths.port, certificate, locations}, at)
                         .first->second;
            }
            if (at == servers.size()) servers.push_back({&paths, certificate, {}});
            servers[at].sites.push_back({std::move(its_names), values.entries()});
        }
    }
    return servers;
}

void write_site_maps(Text& text, std::span<const NginxOwnServer> servers) {
    NginxSiteMaps maps;
    for (const NginxOwnServer& server : servers) {
        if (!server.is_shared()) continue;
        for (const auto& [domains, entries] : server.sites) {
            for (const service::Domain* domain : domains)
                maps.add(server.paths->port, nginx_map_key(domain->text()), entries);
        }
    }
    maps.write(text);
}

void write_server_name(Text& text, const NginxTls::Domains& names) {
    std::string list;
    for (const service::Domain* name : names) list += " " + name->text();
    text.line(fmt::format("server_name{};", list));
}

void write_names(Text& text, const NginxOwnServer& server, std::size_t number) {
    if (!server.is_shared()) return write_server_name(text, server.domains());
    // The first name is that of requests without one, and so must be no application's.
    text.line(fmt::format("server_name _0{};", number));
    for (const service::Domain* name : server.domains())
        text.line(fmt::format("server_name {};", name->text()));
    write_line_if(text, NginxSiteValues::variable(server.paths->port, 0) + " = ''", "return 400;");
}

}  // namespace scrimp::proxy

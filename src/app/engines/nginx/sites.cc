#include "app/engines/nginx/sites.h"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <map>
#include <set>

#include "app/engines/nginx/config.h"
#include "base/sorted.h"
#include "base/strings.h"

namespace scrimp::app {
namespace {

bool is_denied(const std::filesystem::path& path) {
    return access(path.c_str(), R_OK) != 0 && errno == EACCES;
}

/// ".a.example" stands for a domain and its wildcard. "_" is no name.
std::vector<std::string> domains_named(const NginxDirective& server_name) {
    std::vector<std::string> domains;
    for (const std::string& name : server_name.parameters) {
        if (name.starts_with('.')) domains.push_back("*" + lower(name));
        domains.push_back(lower(trimmed(name, ".")));
    }
    std::erase_if(domains, [](const std::string& each) {
        return each == "_" || !service::Domain::parse(each);
    });
    return domains;
}

void add_sites(const std::string& file, std::string_view text, const proxy::RenderOptions& web,
               ForeignSites& found, std::set<std::uint16_t>& all_ports) {
    std::map<std::size_t, std::set<std::uint16_t>> ports_of_servers;
    for (const NginxDirective& listen : find_nginx_directives(text, "listen")) {
        if (listen.parameters.empty()) continue;
        const std::uint16_t port = listened_port(listen.parameters.front());
        ports_of_servers[listen.block_begin].insert(port);
        if (port != 0) all_ports.insert(port);
    }
    for (const NginxDirective& names : find_nginx_directives(text, "server_name")) {
        std::set<std::uint16_t> ports = ports_of_servers[names.block_begin];
        // Without any, the port is 80 or stands in an included file.
        if (ports.empty()) all_ports.insert(80);
        if (ports.empty() || ports.contains(web.http_port) || ports.contains(web.https_port))
            ports.insert({web.http_port, web.https_port});
        for (const std::string& domain : domains_named(names)) {
            for (const std::uint16_t port : ports)
                found.all.push_back({domain, port, printable(file)});
        }
    }
}

}  // namespace

ForeignSites find_nginx_sites(const std::string& main, const std::string& target,
                              const proxy::RenderOptions& web) {
    const std::filesystem::path folder = full_path(main).parent_path();
    const NginxIncludes includes(folder, target);
    ForeignSites found{.is_complete = !is_denied(main)};
    const auto is_hidden = [&includes](const std::filesystem::path& file) {
        return !includes.target_behind(file) && is_denied(file);
    };
    std::set<std::uint16_t> ports;
    const auto visit = [&](const std::filesystem::path& file, const std::string& text) {
        add_sites(file, text, web, found, ports);
        for (const NginxDirective& include : find_nginx_directives(text, "include")) {
            for (const std::string& pattern : include.parameters) {
                found.is_complete &= !is_denied((folder / pattern).parent_path()) &&
                                     std::ranges::none_of(includes.files_of(pattern), is_hidden);
            }
        }
    };
    if (visit_nginx_files(main, includes, visit) && found.is_complete)
        found.ports.emplace(ports.begin(), ports.end());
    sort_and_deduplicate(found.all);
    return found;
}

}  // namespace scrimp::app

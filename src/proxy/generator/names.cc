#include "proxy/generator/names.h"

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "base/endpoint.h"
#include "base/sorted.h"

namespace scrimp::proxy {

std::vector<std::string> upstream_names(const Routes& routes, bool (*is_taken)(std::string_view)) {
    std::vector<std::string> names;
    std::set<std::string> used;
    for (const service::Route* route : routes) {
        const std::string name = std::string(upstream_prefix) + route->application.name.folded();
        std::string unique = name;
        for (int n = 2; (is_taken != nullptr && is_taken(unique)) || !used.insert(unique).second;
             ++n) {
            unique = fmt::format("{}_{}", name, n);
        }
        names.push_back(std::move(unique));
    }
    return names;
}

std::vector<service::Domain> names_away(const service::RoutingTable& table,
                                        const RenderOptions& options) {
    if (!options.certificates) return {};  // Every name gets the fallback.
    std::vector<service::Domain> names = options.away;
    for (const service::Application& closed : table.closed) {
        if (closed.listen_port != options.https_port || is_stream(closed.protocol)) continue;
        names.insert(names.end(), closed.domains.begin(), closed.domains.end());
    }
    sort_and_deduplicate(names);
    return names;
}

std::map<std::uint16_t, std::vector<HandshakeName>> handshake_names(
    const service::RoutingTable& table, const std::vector<service::ClosedPlace>& closed) {
    std::map<std::uint16_t, std::vector<HandshakeName>> ports;
    std::set<std::pair<std::uint16_t, std::string_view>> passed;
    for (std::size_t i = 0; i < table.routes.size(); ++i) {
        const service::Application& application = table.routes[i].application;
        if (!passes_tls(application)) continue;
        for (const service::Domain& domain : application.domains) {
            ports[application.listen_port].push_back({&domain, i});
            passed.emplace(application.listen_port, domain.text());
        }
    }
    if (ports.empty()) return ports;
    std::set<std::pair<std::uint16_t, std::string_view>> named = passed;
    const auto keep_from_wildcards = [&](std::uint16_t port, const service::Domain& domain) {
        const std::string& name = domain.text();
        for (auto dot = name.find('.'); dot != std::string::npos; dot = name.find('.', dot + 1)) {
            if (passed.contains({port, "*" + name.substr(dot)}) &&
                named.emplace(port, name).second) {
                ports[port].push_back({&domain, std::nullopt});
            }
        }
    };
    for (const service::Route& route : table.routes) {
        for (const service::Domain& domain : route.application.domains) {
            keep_from_wildcards(route.application.listen_port, domain);
        }
    }
    for (const service::ClosedPlace& place : closed) keep_from_wildcards(place.port, *place.domain);
    for (auto& [port, names] : ports) {
        std::ranges::sort(names, {}, [](const HandshakeName& name) {
            const std::string_view text = name.domain->text();
            return std::tuple(text.starts_with('*'), ~text.size(), text);
        });
    }
    return ports;
}

bool is_address(const service::Domain& domain) {
    return parse_ip(domain.text()).has_value();
}

const service::Domain* first_address(const std::vector<const service::Domain*>& domains) {
    const auto found = std::ranges::find_if(
        domains, [](const service::Domain* domain) { return is_address(*domain); });
    return found == domains.end() ? nullptr : *found;
}

}  // namespace scrimp::proxy

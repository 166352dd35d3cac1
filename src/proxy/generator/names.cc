#include "proxy/generator/names.h"

#include <algorithm>
#include <set>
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

bool is_address(const service::Domain& domain) {
    return parse_ip(domain.text()).has_value();
}

const service::Domain* first_address(const std::vector<const service::Domain*>& domains) {
    const auto found = std::ranges::find_if(
        domains, [](const service::Domain* domain) { return is_address(*domain); });
    return found == domains.end() ? nullptr : *found;
}

}  // namespace scrimp::proxy

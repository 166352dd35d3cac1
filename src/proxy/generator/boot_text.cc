#include "proxy/generator/boot_text.h"

#include <algorithm>

#include "base/sorted.h"

namespace scrimp::proxy {

std::vector<Endpoint> container_endpoints(const service::RoutingTable& table,
                                          const std::string& member,
                                          const std::set<std::string>& applications,
                                          const std::vector<Endpoint>& before) {
    std::vector<Endpoint> found;
    const auto add = [&](const std::vector<service::Upstream>& upstreams, const std::string& name) {
        for (const service::Upstream& each : upstreams) {
            if ((each.member_name == member && applications.contains(name)) ||
                std::ranges::binary_search(before, each.endpoint))
                found.push_back(each.endpoint);
        }
    };
    for (const service::Route& route : table.routes) {
        add(route.upstreams, route.application.name.folded());
        if (const auto& login = route.application.options->forward_auth)
            add(route.login_upstreams, login->application);
    }
    sort_and_deduplicate(found);
    return found;
}

void withdraw_endpoints(service::RoutingTable& table, const std::set<Endpoint>& endpoints) {
    const Endpoint nowhere = *parse_endpoint("127.0.0.1:" + std::to_string(service::discard_port));
    const auto withdraw = [&](std::vector<service::Upstream>& upstreams) {
        const auto removed = std::erase_if(upstreams, [&](const service::Upstream& each) {
            return endpoints.contains(each.endpoint);
        });
        if (removed > 0 && upstreams.empty()) upstreams.push_back({"", nowhere});
    };
    for (service::Route& route : table.routes) {
        withdraw(route.upstreams);
        withdraw(route.login_upstreams);
    }
}

Result<Rendered> render_for_boot(const Generator& generator, service::RoutingTable table,
                                 const RenderOptions& options) {
    withdraw_endpoints(table,
                       {options.container_endpoints.begin(), options.container_endpoints.end()});
    return generator.render(table, options);
}

}  // namespace scrimp::proxy

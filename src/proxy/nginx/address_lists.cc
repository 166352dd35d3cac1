#include "proxy/nginx/address_lists.h"

#include "proxy/nginx/variables.h"
#include "service/application/access_control.h"

namespace scrimp::proxy {

NginxAddressLists::NginxAddressLists(const service::RoutingTable& table) {
    // Longer names would soon overflow nginx's default hash table of variables.
    const auto add = [this](Use use, const std::vector<Network>& networks) {
        if (networks.empty()) return;
        variables_.try_emplace({use, networks},
                               "$scrimp_in" + std::to_string(variables_.size() + 1));
    };
    for (const service::Route& route : table.routes) {
        if (!has_requests(route.application)) continue;
        add(Use::Deny, route.application.options->deny);
        add(Use::Allow, route.application.options->allow);
    }
}

void NginxAddressLists::write_variables(Text& text, const RenderOptions& options) const {
    // If a trusted proxy names an invalid client, nginx uses the address of that proxy instead.
    const std::string client = options.trusted_proxies.empty()
                                   ? ""
                                   : fmt::format("{} ", nginx_request(options, false).client);
    for (const auto& [list, variable] : variables_) {
        text.open(fmt::format("geo {}{}", list.first == Use::Allow ? client : "", variable));
        for (const Network& network : list.second) text.line(network.text() + " 1;");
        text.close();
    }
}

void NginxAddressLists::write_rejection(Text& text, const service::Options& options,
                                        NginxSiteValues& values) const {
    if (!options.deny.empty()) {
        write_line_if(text, values.refer_to(variables_.at({Use::Deny, options.deny})),
                      "return 403;");
    }
    if (options.allow.empty() || needs_either(options)) return;
    write_line_if(text, values.refer_to(variables_.at({Use::Allow, options.allow})) + " != 1",
                  "return 403;");
}

std::string NginxAddressLists::exemption(const service::Options& options,
                                         NginxSiteValues& values) const {
    return needs_either(options) ? values.refer_to(variables_.at({Use::Allow, options.allow})) : "";
}

}  // namespace scrimp::proxy

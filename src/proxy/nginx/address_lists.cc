#include "proxy/nginx/address_lists.h"

#include <fmt/format.h>

#include "proxy/nginx/blocking.h"
#include "proxy/nginx/links.h"
#include "proxy/nginx/variables.h"
#include "service/application/access_control.h"

namespace scrimp::proxy {
namespace {

constexpr std::string_view listed_or_linked = "$scrimp_admitted";

}  // namespace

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
    if (needs_link(options)) return write_stranger_rejection(text, nginx_link_name);
    if (options.allow.empty()) return;
    const std::string is_listed = values.refer_to(variables_.at({Use::Allow, options.allow}));
    if (has_links(options))
        text.line(fmt::format("set {} {}{};", listed_or_linked, is_listed, nginx_link_name));
    if (needs_either(options)) return;
    has_links(options) ? write_stranger_rejection(text, listed_or_linked)
                       : write_line_if(text, is_listed + " != 1", "return 403;");
}

std::string NginxAddressLists::exemption(const service::Options& options,
                                         NginxSiteValues& values) const {
    if (has_links(options))
        return std::string(needs_either(options) ? listed_or_linked : nginx_link_name);
    return needs_either(options) ? values.refer_to(variables_.at({Use::Allow, options.allow})) : "";
}

}  // namespace scrimp::proxy

#include "proxy/nginx/address_lists.h"

#include "proxy/nginx/variables.h"
#include "service/application/access_control.h"

namespace scrimp::proxy {
namespace {

bool rejects_unlisted(const service::Options& options) {
    return !options.allow.empty() && !needs_either(options);
}

}  // namespace

NginxAddressLists::NginxAddressLists(const service::RoutingTable& table) {
    // Longer names would soon overflow nginx's default hash table of variables.
    const auto add = [this](const std::vector<Network>& networks) {
        variables_.try_emplace(networks, "$scrimp_in" + std::to_string(variables_.size() + 1));
    };
    for (const service::Route& route : table.routes) {
        if (!has_requests(route.application)) continue;
        const service::Options& options = *route.application.options;
        if (!options.deny.empty()) add(options.deny);
        if (rejects_unlisted(options)) add(options.allow);
    }
}

void NginxAddressLists::write_variables(Text& text) const {
    for (const auto& [networks, variable] : variables_) {
        text.open("geo " + variable);
        for (const Network& network : networks) text.line(network.text() + " 1;");
        text.close();
    }
}

void NginxAddressLists::write_rejection(Text& text, const service::Options& options) const {
    if (!options.deny.empty()) write_line_if(text, variables_.at(options.deny), "return 403;");
    if (rejects_unlisted(options))
        write_line_if(text, variables_.at(options.allow) + " != 1", "return 403;");
}

}  // namespace scrimp::proxy

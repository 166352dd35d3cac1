#include "proxy/generator/backend_trust.h"

#include <string>
#include <string_view>

#include "base/strings.h"

namespace scrimp::proxy {
namespace {

/// Returns the names, including wildcards, for which the proxy verifies a backend's certificate.
std::vector<std::string> verified_names(const service::RoutingTable& table) {
    std::vector<std::string> names;
    const auto add = [&names](std::string_view host) {
        names.push_back(lower(host.substr(0, host.find(':'))));
    };
    for (const service::Route& route : table.routes) {
        if (const auto& tls = route.login_tls; tls && tls->verifies)
            add(tls->tls_name.empty() ? tls->host : tls->tls_name);
        const service::Options& options = *route.application.options;
        if (!options.verify_backend.value_or(false)) continue;
        if (!options.tls_name.empty()) add(options.tls_name);
        if (!options.host_header.empty()) add(options.host_header);
        for (const service::Domain& domain : route.application.domains) add(domain.text());
    }
    return names;
}

/// A wildcard matches any number of labels here, as it does in nginx's server_name.
bool may_match(std::string_view pattern, std::string_view name) {
    return pattern.starts_with('*') ? name.ends_with(pattern.substr(1)) : pattern == name;
}

}  // namespace

bool verifies_backends(const service::RoutingTable& table) {
    return !verified_names(table).empty();
}

bool should_use_ca_directory(const CaDirectory& directory, const service::RoutingTable& table) {
    if (!directory.matches_bundle) return false;
    const std::vector<std::string> names = verified_names(table);
    for (const service::Domain& extra : directory.extra_names) {
        for (const std::string& name : names) {
            if (may_match(extra.text(), name) || may_match(name, extra.text())) return false;
        }
    }
    return !names.empty();
}

}  // namespace scrimp::proxy

// Finds the application that answers a request, for tests of closed places.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "service/table/places.h"

namespace scrimp::service {

/// The application that answers, as every proxy chooses it: the domain's own name before wildcards,
/// the longest of these first; then the longest path. Null: 503.
inline const Application* answering(const RoutingTable& table, const std::string& host,
                                    const std::string& path) {
    struct Claimed {
        std::string path;
        const Application* application;
    };
    std::map<std::string, std::vector<Claimed>> domains;
    for (const Route& route : table.routes) {
        for (const Domain& domain : route.application.domains) {
            std::vector<std::string> paths = route.application.options->paths;
            if (paths.empty()) paths = {"/"};
            for (const auto& each : paths) {
                domains[domain.text()].push_back({each, &route.application});
            }
        }
    }
    for (const ClosedPlace& place : closed_places(table, 0)) {
        domains[place.domain->text()].push_back({std::string(place.path), nullptr});
    }
    // "a.b.c", "*.b.c", "*.c".
    std::string name = host;
    for (std::string rest = host; !domains.contains(name); name = "*" + rest) {
        const std::size_t dot = rest.find('.', 1);
        if (dot == std::string::npos) return nullptr;
        rest = rest.substr(dot);
    }
    const Claimed* longest = nullptr;
    for (const Claimed& each : domains[name]) {
        const bool has = each.path == "/" || path == each.path || path.starts_with(each.path + "/");
        if (has && (longest == nullptr || longest->path.size() < each.path.size())) longest = &each;
    }
    return longest == nullptr ? nullptr : longest->application;
}

}  // namespace scrimp::service

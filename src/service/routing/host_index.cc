#include "service/routing/host_index.h"

#include <utility>

#include "service/application/access_control.h"
#include "service/routing/places.h"

namespace scrimp::service {

PathOwner HostPaths::at(std::string_view path) const {
    while (true) {
        const auto found = owners.find(path);
        if (found != owners.end()) return found->second;
        if (path.empty()) return {};
        path = path.substr(0, path.rfind('/'));
    }
}

HostIndex::HostIndex(const RoutingTable& table) {
    for (const Route& route : table.routes) add({&route.application, &route});
    for (const Application& closed : table.closed) add({&closed});
}

const HostPaths* HostIndex::of(const SiteKey& host) const {
    const auto own = by_host_.find(host);
    if (own != by_host_.end()) return &own->second;
    for (std::string& name : wildcards_around(host.domain)) {
        const auto around = by_host_.find({host.port, std::move(name)});
        if (around != by_host_.end()) return &around->second;
    }
    return nullptr;
}

PathOwner HostIndex::owner_of(const SiteKey& site) const {
    const auto host = by_host_.find(site.host());
    if (host == by_host_.end() || !host->second.owners.contains(site.path)) return {};
    return host->second.at(site.path);
}

PathOwner HostIndex::receiver_of(const SiteKey& site) const {
    const HostPaths* const paths = of(site.host());
    return paths == nullptr ? PathOwner() : paths->at(site.path);
}

void HostIndex::add(const PathOwner& owner) {
    for (const SiteKey& site : SiteKey::all_of(*owner.application)) {
        HostPaths& paths = by_host_[site.host()];
        if (paths.owners.emplace(site.path, owner).second)
            paths.has_guards |= has_guard(*owner.application->options);
    }
}

}  // namespace scrimp::service

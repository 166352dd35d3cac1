#include "service/routing/host_index.h"

#include <algorithm>
#include <utility>

#include "service/application/access_control.h"
#include "service/routing/places.h"

namespace scrimp::service {
namespace {

bool matches_any_case(const PathOwner& owner) {
    return owner.route == nullptr || has_guard(*owner.application->options);
}

}  // namespace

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
    if (paths == nullptr) return {};
    for (const std::string_view around : paths_around(site.path)) {
        const auto exact = paths->owners.find(around);
        if (exact != paths->owners.end() && !matches_any_case(exact->second)) return exact->second;
        const auto other = paths->in_any_case.find(lower(around));
        if (other != paths->in_any_case.end()) return paths->owners.at(other->second);
    }
    return {};
}

void HostIndex::add(const PathOwner& owner) {
    for (const SiteKey& site : SiteKey::all_of(*owner.application)) {
        HostPaths& paths = by_host_[site.host()];
        if (!paths.owners.emplace(site.path, owner).second) continue;
        paths.has_guards |= has_guard(*owner.application->options);
        if (!matches_any_case(owner)) continue;
        std::string& first =
            paths.in_any_case.try_emplace(lower(site.path), site.path).first->second;
        first = std::min(first, site.path);
    }
}

}  // namespace scrimp::service

#include "app/cluster/used_names.h"

#include <algorithm>
#include <map>
#include <optional>

#include "seed/document.h"

namespace scrimp::app {

void UsedNames::handle_event(const swim::MemberEvent& event) {
    if (event.change != swim::Change::Left) return;
    const swim::Profile& profile = *event.member.profile;
    std::erase_if(departed_, [&](const auto& each) { return each.name == profile.name; });
    departed_.push_front({profile.name, profile.endpoint});
    if (departed_.size() > departed_max) departed_.pop_back();
}

std::vector<service::UsedName> UsedNames::list(const Sources& sources) const {
    // A later source knows the address better than an earlier one.
    std::map<std::string, std::optional<Endpoint>> offline;
    for (const service::SiteRecord& site : sources.vacant_sites) {
        for (const std::string& member : site.members) offline.try_emplace(member);
    }
    if (sources.tunnel_peers != nullptr) {
        for (const service::TunnelPeer& peer : sources.tunnel_peers->others()) {
            const Endpoint address{sources.tunnel_peers->address_of(peer).ip, seed::port_default};
            offline[peer.name] = peer.gossip.value_or(address);
        }
    }
    for (const service::UsedName& each : departed_) {
        if (offline.contains(each.name)) offline[each.name] = each.address;
    }
    for (const auto rows : {sources.offline, sources.absent_balancers}) {
        for (const admin::OfflineRow& row : rows) {
            std::optional<Endpoint>& address = offline[row.name];
            if (const auto parsed = parse_endpoint(row.address)) address = *parsed;
        }
    }
    std::vector<service::UsedName> names;
    for (const swim::Member& member : sources.members) {
        if (swim::is_gone(member.state)) continue;
        offline.erase(member.profile->name);
        names.push_back({member.profile->name, member.profile->endpoint, true});
    }
    for (const auto& [name, address] : offline) {
        if (!sources.is_forgotten(name)) names.push_back({name, address});
    }
    std::ranges::stable_partition(names, [](const auto& each) { return !each.is_online; });
    return names;
}

}  // namespace scrimp::app

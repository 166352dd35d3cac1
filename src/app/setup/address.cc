#include "app/setup/address.h"

#include <algorithm>
#include <iterator>

#include "app/setup/command_options.h"
#include "base/quoting.h"
#include "base/strings.h"
#include "service/tunnel/addresses.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

using Addresses = std::vector<providers::InterfaceAddress>;

/// "10.0.0.5 (eth1), 192.168.1.4 (wlan0)".
std::string addresses_text(const Addresses& addresses) {
    std::vector<std::string> texts;
    for (const auto& each : addresses) {
        if (each.global) texts.push_back(each.address.ip_text() + " (" + each.interface + ")");
    }
    return texts.empty() ? "none" : shortened_list(texts);
}

GossipAddress chosen(const providers::InterfaceAddress& found, const std::string& remark) {
    return {{.ip = found.address.ip},
            found.interface,
            found.address.ip_text() + " (" + found.interface + ")" + remark};
}

Result<GossipAddress> wished_address(std::string_view wish, const Addresses& addresses) {
    const std::string exposed =
        "; it is public, and only gossip is encrypted, not requests; "
        "`setup balancer --tunnel` encrypts those too";
    const Result<Endpoint> ip = parse_ip(wish);
    for (const auto& each : addresses) {
        if (ip ? each.address.ip != ip->ip : each.interface != wish) continue;
        return chosen(each, is_private(each.address) ? "" : exposed);
    }
    if (ip && !is_private(*ip) && !ip->is_unspecified()) {
        return GossipAddress{*ip, "", ip->ip_text() + ", which a router must forward" + exposed};
    }
    return fail("--address: " + in_quotes(wish) +
                " is no address or interface of this machine: name one of " +
                addresses_text(addresses));
}

}  // namespace

Result<GossipAddress> choose_gossip_address(const std::string& wish, Addresses addresses,
                                            const std::optional<Endpoint>& of_tunnel) {
    std::erase_if(addresses, [](const auto& each) {
        return !each.up || !each.lasting || !(each.global || each.loopback);
    });
    std::ranges::stable_partition(addresses,
                                  [](const auto& each) { return each.address.is_ipv4(); });
    if (!wish.empty()) return wished_address(trimmed(wish), addresses);
    Addresses candidates;
    for (const auto& each : addresses) {
        const bool is_rival =
            candidates.empty() || candidates.front().address.is_ipv4() == each.address.is_ipv4();
        if (each.global && !each.is_virtual && is_private(each.address) && is_rival) {
            candidates.push_back(each);
        }
    }
    if (candidates.size() == 1) return chosen(candidates.front(), "; --address chooses another");
    if (of_tunnel) {
        return GossipAddress{
            *of_tunnel, service::tunnel_interface,
            of_tunnel->ip_text() + " (the tunnel)" +
                (candidates.empty() ? ""
                                    : "; for machines in a private network, name one "
                                      "of " +
                                          addresses_text(candidates) + " with --address")};
    }
    if (candidates.empty()) {
        return GossipAddress{
            Endpoint{.ip = parse_ip("127.0.0.1")->ip}, "lo",
            "127.0.0.1, since this machine is in no private network; for other "
            "machines to join, add --tunnel, or name an address with --address: it has " +
                addresses_text(addresses)};
    }
    const std::string several =
        "this machine has several private addresses, " + addresses_text(candidates);
    if (const auto answer = ask_person(several + ". Which one do the other machines reach?")) {
        return wished_address(*answer, addresses);
    }
    return fail(several + ": name the one that the other machines reach, with --address");
}

bool is_private(const Endpoint& address) {
    return is_allowed(address, private_networks());
}

bool is_own_address(const Endpoint& address) {
    return std::ranges::any_of(providers::enumerate_network().value_or(Addresses()),
                               [&](const auto& each) { return each.address.ip == address.ip; });
}

}  // namespace scrimp::app

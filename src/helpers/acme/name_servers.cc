// Whether the name servers that the authority will ask show the TXT value of a challenge.
//
// With split DNS this machine finds other servers, or none. So an answer counts only if it is
// authoritative and, for a public authority, comes from a public address.
#include <algorithm>
#include <chrono>
#include <set>
#include <thread>
#include <vector>

#include <fmt/format.h>

#include "helpers/acme/dns_challenge.h"
#include "helpers/dns.h"
#include "helpers/records/records.h"
#include "seed/setting_rows.h"
#include "text/json_fields.h"

namespace scrimp::helpers {
namespace {

/// Cloudflare's two name servers have twelve addresses.
constexpr std::size_t name_servers_max = 32;
constexpr std::uint16_t name_server_port = 53;
/// One address of a large provider is many machines, and the authority may reach a slower one.
constexpr std::chrono::seconds anycast_pause{5};

struct NameServer {
    std::string name;
    Endpoint address;
};

std::vector<Endpoint> addresses_of(const std::string& host, const NameSource& resolver) {
    auto addresses =
        look_up_addresses(resolver, host, std::nullopt).value_or(std::vector<Endpoint>());
    for (Endpoint& address : addresses) address.port = name_server_port;
    return addresses;
}

std::vector<NameServer> name_servers_of(const service::StepRequest& step,
                                        const NameSource& resolver) {
    std::string zone = step.zone.name;
    auto found = look_up_records(resolver, zone, RecordType::Ns);
    // What a provider such as DuckDNS calls a zone is part of its own.
    while (found && found->names.empty() && std::ranges::count(zone, '.') > 1) {
        zone.erase(0, zone.find('.') + 1);
        found = look_up_records(resolver, zone, RecordType::Ns);
    }
    std::vector<NameServer> servers;
    if (!found) return servers;
    for (const std::string& name : found->names) {
        for (const Endpoint& address : addresses_of(name, resolver)) {
            const bool is_hidden =
                step.authority.is_public && is_allowed(address, private_networks());
            if (!is_hidden && servers.size() < name_servers_max) servers.push_back({name, address});
        }
    }
    return servers;
}

/// The server of `rfc2136` has shown the value to the key. Without that it may show an inner view.
std::vector<Endpoint> primary_addresses(const service::DnsZone& zone, const NameSource& resolver) {
    const auto primary = seed::parse_primary_server(string_at(zone.config, "server"));
    if (!primary || primary->second != name_server_port) return {};
    return addresses_of(primary->first, resolver);
}

}  // namespace

service::StepResult ask_name_servers(const service::StepRequest& step) {
    using service::StepFate;
    const NameSource resolver{.end = std::chrono::steady_clock::now() +
                                     std::chrono::seconds{service::order_step_seconds_max}};
    if (const auto is_served = is_change_served(step.zone, step.change)) {
        if (*is_served) return {StepFate::Done};
        return {StepFate::Lagging, "the provider is still copying it to its name servers"};
    }
    const std::vector<Endpoint> primary = primary_addresses(step.zone, resolver);
    std::set<std::string> asked;
    std::set<std::string> lacking;
    for (const auto& [name, address] : name_servers_of(step, resolver)) {
        if (std::ranges::count(primary, address) == 0) {
            const auto answer =
                look_up_records({address, resolver.end}, step.txt_name, RecordType::Txt);
            // This machine may have no route for the address's family.
            if (!answer || !answer->is_authoritative) continue;
            if (std::ranges::count(answer->texts, step.proof.answer) == 0) lacking.insert(name);
        }
        asked.insert(name);
    }
    if (asked.empty()) {
        return {StepFate::Uncertain, "the name servers of " + step.zone.name +
                                         " cannot be queried from this machine, so each attempt "
                                         "waits longer for DNS propagation"};
    }
    if (!lacking.empty()) {
        return {StepFate::Lagging,
                fmt::format("{} of {} name servers show {}; some providers take an hour, but check "
                            "that {} is hosted by the provider set in public-dns",
                            asked.size() - lacking.size(), asked.size(), step.txt_name,
                            *lacking.begin())};
    }
    if (step.authority.is_public) std::this_thread::sleep_for(anycast_pause);
    return {StepFate::Done};
}

}  // namespace scrimp::helpers

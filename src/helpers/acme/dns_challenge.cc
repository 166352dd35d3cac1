#include "helpers/acme/dns_challenge.h"

#include <algorithm>
#include <chrono>
#include <thread>
#include <vector>

#include "helpers/dns.h"
#include "helpers/records/records.h"

namespace scrimp::helpers {
namespace {

using std::chrono::steady_clock;

constexpr int aliases_max = 8;
constexpr std::chrono::seconds aliases_longest{10};
/// Cloudflare's two name servers have twelve addresses.
constexpr std::size_t name_servers_max = 32;
constexpr std::uint16_t name_server_port = 53;
constexpr std::chrono::seconds name_server_pause{1};
/// One address of a large provider is many machines, and the authority may reach a slower one.
constexpr std::chrono::seconds anycast_pause{5};
/// The least that most providers accept.
constexpr std::uint32_t challenge_ttl = 60;

struct NameServer {
    std::string name;
    Endpoint address;
    bool lacks_value = false;  ///< By its last answer.
};

std::vector<NameServer> name_servers_of(const std::string& zone, const NameSource& resolver) {
    std::vector<NameServer> servers;
    const DnsAnswer found = look_up_records(resolver, zone, RecordType::Ns).value_or(DnsAnswer{});
    for (const std::string& name : found.names) {
        const auto addresses = look_up_addresses(resolver, name, std::nullopt);
        for (Endpoint address : addresses.value_or(std::vector<Endpoint>())) {
            address.port = name_server_port;
            if (servers.size() < name_servers_max) servers.push_back({name, address});
        }
    }
    return servers;
}

/// Waits until a server has the value, and none lacks it. An address that never answers may be of
/// a family that this machine has no route for. Returns what was missing at the limit, if anything.
std::string await_name_servers(const service::StepRequest& step) {
    const auto end = steady_clock::now() + std::chrono::seconds{service::name_servers_seconds_max};
    std::vector<NameServer> servers = name_servers_of(step.zone.name, {.end = end});
    bool is_seen = false;
    const auto has_value = [&](NameServer& server) {
        const auto answer = look_up_records({server.address, end}, step.txt_name, RecordType::Txt);
        if (!answer) return false;
        server.lacks_value = std::ranges::count(answer->texts, step.proof.answer) == 0;
        return !server.lacks_value;
    };
    const auto lacking = [&] { return std::ranges::find_if(servers, &NameServer::lacks_value); };
    for (; steady_clock::now() < end; std::this_thread::sleep_for(name_server_pause)) {
        for (auto each = servers.begin(); each != servers.end();) {
            const bool has = has_value(*each);
            is_seen = is_seen || has;
            each = has ? servers.erase(each) : each + 1;
        }
        if (!is_seen || lacking() != servers.end()) continue;
        if (step.authority.is_public) std::this_thread::sleep_for(anycast_pause);
        return "";
    }
    return (lacking() == servers.end() ? "no name server of " + step.zone.name + " showed"
                                       : "the name server " + lacking()->name + " did not show") +
           " the TXT record at " + step.txt_name + " within " +
           std::to_string(service::name_servers_seconds_max) +
           " s: check that the zone's NS records name the servers of the provider in public-dns";
}

}  // namespace

std::string find_challenge_name(const service::StepRequest& step) {
    if (step.zone.provider.empty()) return "";
    const NameSource resolver{.end = steady_clock::now() + aliases_longest};
    std::string name = service::challenge_name_of(step.domain);
    // Not always the end of the chain: a wildcard CNAME answers for a name until that has a record.
    std::string last_allowed;
    for (int aliases = 0; aliases <= aliases_max; ++aliases) {
        if (service::is_challenge_name(name, step.zone)) last_allowed = name;
        const auto alias = look_up_records(resolver, name, RecordType::Cname);
        if (!alias || alias->names.empty()) break;
        name = alias->names.front();
    }
    return last_allowed;
}

service::StepResult change_challenge(const service::StepRequest& step) {
    using service::StepFate;
    if (!service::is_challenge_name(step.txt_name, step.zone)) {
        return {StepFate::Refused, step.txt_name + " is no _acme-challenge name in the zone"};
    }
    const bool adds = step.step == service::OrderStep::Publish;
    service::RecordChange change{.name = step.txt_name, .type = "TXT", .ttl = challenge_ttl};
    (adds ? change.add : change.remove).insert(step.proof.answer);
    const service::RecordsResult changed = change_records({.zone = step.zone, .changes = {change}});
    if (changed.fate != service::RecordsFate::Done) {
        return {StepFate::Unavailable,
                "the TXT record at " + step.txt_name + " cannot be " +
                    (adds ? "added: " : "removed: ") + changed.reason,
                changed.retry_seconds};
    }
    return {StepFate::Done, adds ? await_name_servers(step) : ""};
}

}  // namespace scrimp::helpers

// Looks up the addresses that visitors get for the domains of sites.
//
// /etc/hosts and search domains can supply an address for a name without a record, so the DNS is
// asked for the exact name. A resolver that responds from its own data, as systemd-resolved does
// for /etc/hosts, is checked against the domain's name servers.
#include <algorithm>
#include <chrono>
#include <utility>

#include "helpers/dns.h"
#include "helpers/rows.h"
#include "service/acme/steps.h"
#include "service/health/lookups.h"
#include "text/json_writer.h"

namespace scrimp::helpers {
namespace {

using LookupClock = std::chrono::steady_clock;

constexpr std::chrono::seconds all_lookups_timeout{20};
/// A domain whose name servers are down must not use up the time of the others.
constexpr std::chrono::seconds lookup_timeout{3};

NameSource system_resolver() {
    return {.end = LookupClock::now() + lookup_timeout};
}

Result<DnsAnswer> address_records(const NameSource& source, const std::string& name) {
    Result<DnsAnswer> found = look_up_records(source, name, RecordType::A);
    if (!found) return found;
    const Result<DnsAnswer> more = look_up_records(source, name, RecordType::Aaaa);
    if (!more) return found->addresses.empty() ? more : found;
    found->addresses.insert(found->addresses.end(), more->addresses.begin(), more->addresses.end());
    return found;
}

Result<DnsAnswer> ask_name_server(const NameSource& resolver, const std::string& host,
                                  const std::string& name) {
    for (Endpoint server :
         look_up_addresses(resolver, host, std::nullopt).value_or(std::vector<Endpoint>())) {
        server.port = 53;
        Result<DnsAnswer> found = address_records({server, resolver.end}, name);
        if (!found || !found->is_authoritative) continue;
        const bool is_alias = found->addresses.empty() && !found->names.empty();
        return is_alias ? address_records(resolver, found->names.back()) : found;
    }
    return fail(host + " does not respond for " + name);
}

Result<DnsAnswer> ask_zone(const std::string& name) {
    const NameSource resolver = system_resolver();
    std::string zone = name;
    Result<DnsAnswer> servers = look_up_records(resolver, zone, RecordType::Ns);
    while ((!servers || servers->names.empty()) && std::ranges::count(zone, '.') > 1) {
        zone.erase(0, zone.find('.') + 1);
        servers = look_up_records(resolver, zone, RecordType::Ns);
    }
    for (const std::string& host : servers.value_or(DnsAnswer()).names) {
        if (Result<DnsAnswer> found = ask_name_server(resolver, host, name)) return found;
    }
    // If /etc/hosts contains the zone's own name, systemd-resolved also hides its NS records. It
    // still forwards a query for a name below it.
    const std::string primary = look_up_zone_primary(resolver, "_scrimplb." + name);
    if (primary.empty()) return fail("no name server of " + zone + " responds");
    return ask_name_server(resolver, primary, name);
}

/// `asks_zones` is cleared if name servers cannot be reached, because each attempt takes seconds.
void resolve_name(service::Lookup& lookup, bool& asks_zones) {
    const std::string& name = lookup.name;
    Result<DnsAnswer> found =
        name.ends_with(".localhost") ? DnsAnswer() : address_records(system_resolver(), name);
    bool is_certain = found.has_value();
    if (found && found->is_authoritative && service::is_public_name(name)) {
        const auto began = LookupClock::now();
        const Result<DnsAnswer> published = asks_zones ? ask_zone(name) : fail("not asked");
        asks_zones = asks_zones && LookupClock::now() < began + (lookup_timeout / 2);
        is_certain = published.has_value();
        if (published) found = published;
    }
    std::vector<Endpoint> addresses = found.value_or(DnsAnswer()).addresses;
    if (is_certain) lookup.is_published = !addresses.empty();
    if (addresses.empty()) {
        addresses = look_up_addresses(system_resolver(), name, std::nullopt)
                        .value_or(std::vector<Endpoint>());
    }
    for (const Endpoint& each : addresses) lookup.addresses.insert(each.ip_text());
    if (!found && addresses.empty()) lookup.error = found.error().message;
}

}  // namespace

Result<std::string> resolve_names(std::string_view request) {
    return parse_struct<service::Lookups>(request).map([](service::Lookups lookups) {
        const auto end = LookupClock::now() + all_lookups_timeout;
        bool asks_zones = true;
        for (service::Lookup& each : lookups.all) {
            if (LookupClock::now() < end) {
                resolve_name(each, asks_zones);
            } else {
                each.error = "the resolver has taken too long for other names";
            }
        }
        return json_text(struct_json(std::move(lookups)));
    });
}

}  // namespace scrimp::helpers

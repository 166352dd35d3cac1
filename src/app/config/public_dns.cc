#include <algorithm>
#include <array>
#include <chrono>
#include <string>
#include <utility>

#include "app/config/rows.h"
#include "app/config/sections.h"
#include "base/ascii.h"
#include "base/host_name.h"
#include "base/quoting.h"
#include "base/strings.h"
#include "providers/providers.h"
#include "runtime/host/idn.h"
#include "seed/setting_rows.h"
#include "text/url.h"

namespace scrimp::app {
namespace {

/// Each name costs the provider a few requests a minute. More sites point to one by CNAME.
constexpr std::size_t kept_names_max = 8;
/// Leaves room for the label of the balancers' marks, or of a challenge, in front.
constexpr std::size_t kept_name_chars_max = host_name_chars_max - sizeof "_acme-challenge";
constexpr std::size_t interface_chars_max = 15;

using AddressResolver = std::pair<std::string, Json>;

std::span<const std::string_view> dns_provider_words() {
    static const std::vector<std::string_view> words = [] {
        std::vector<std::string_view> names;
        for (const seed::DnsProvider& each : seed::dns_providers) names.push_back(each.name);
        return names;
    }();
    return words;
}

/// In lower case, in Punycode, and without the last dot.
Result<std::string> read_dns_name(const std::string& typed) {
    std::string name = ascii::is_printable(typed)
                           ? lower(typed)
                           : runtime::domain_in_punycode(typed).value_or(typed);
    if (name.starts_with("*.")) {
        return fail(in_quotes(typed) + " is a wildcard; name " + in_quotes(name.substr(2)) +
                    ", and point the wildcard to it by a CNAME record");
    }
    if (!is_host_name(name) || name.size() > kept_name_chars_max) {
        return fail(in_quotes(typed) + " is not a DNS name such as example.com");
    }
    if (name.ends_with('.')) name.pop_back();
    return name;
}

void read_dns_provider(const Setting& key, PublicDns& to) {
    const auto index = key.choice(dns_provider_words(), "is not a DNS provider");
    if (index) to.zone.provider = dns_provider_words()[*index];
    if (!index && key.fields.trimmed_text(key.spec.name) == "") key.refuse("must not be empty");
    if (!key.is_given()) key.refuse("required, and missing");
}

void read_dns_provider_config(const Setting& key, PublicDns& to) {
    Json* const object = key.fields.object(key.spec.name);
    const seed::DnsProvider* const provider = seed::find_dns_provider(to.zone.provider);
    if (provider == nullptr) return;  // Refused already.
    if (object != nullptr) {
        seed::spell_settings(*object, provider->settings);
        to.zone.config = *object;
    }
    const auto settings = seed::Settings::read(to.zone.config, provider->settings);
    if (!settings) key.fields.refuse_below(key.spec.name, settings.error().message);
}

void read_dns_zone(const Setting& key, PublicDns& to) {
    if (!key.is_given()) {
        return key.refuse(
            "required, and missing; name the zone as the provider lists it, such as example.com");
    }
    const auto typed = key.fields.trimmed_text(key.spec.name);
    if (!typed) return;
    const auto zone = read_dns_name(*typed);
    if (!zone) return key.refuse(zone.error().message);
    to.zone.name = *zone;
}

void read_kept_names(const Setting& key, PublicDns& to) {
    const auto texts = key.fields.texts(key.spec.name);
    if (!texts || to.zone.name.empty() || to.zone.provider.empty()) return;
    if (texts->size() > kept_names_max) {
        return key.refuse("has more than " + std::to_string(kept_names_max) +
                          " entries; use CNAME records to point further names to a listed name");
    }
    for (const std::string& typed : *texts) {
        // As in a zone file, "@" is the zone, and a single label is below it.
        const bool is_label = typed.find('.') == std::string::npos && typed != to.zone.name;
        const auto name = read_dns_name(typed == "@" ? to.zone.name
                                        : is_label   ? typed + "." + to.zone.name
                                                     : typed);
        if (!name) {
            key.refuse(name.error().message);
        } else if (!service::is_in_zone(*name, to.zone)) {
            key.refuse(in_quotes(typed) + " is not in the zone " + to.zone.name +
                       "; write the whole name, or change 'zone'");
        } else if (std::ranges::count(to.names, *name) == 0) {
            to.names.push_back(*name);
        }
    }
}

void read_dns_ttl(const Setting& key, PublicDns& to) {
    Duration ttl = std::chrono::seconds{to.ttl};
    key.into(ttl);
    to.ttl = static_cast<std::uint32_t>(std::chrono::ceil<std::chrono::seconds>(ttl).count());
    const seed::DnsProvider* const provider = seed::find_dns_provider(to.zone.provider);
    if (provider != nullptr && to.ttl < provider->ttl_min) {
        key.refuse("must be at least " + std::to_string(provider->ttl_min) + "s, the least that " +
                   to.zone.provider + " accepts");
    }
}

bool is_cloud_resolver(std::string_view name) {
    const auto resolver = providers::find_resolver(name);
    return resolver && std::ranges::any_of((*resolver)->settings, [](const seed::Setting& row) {
               return row.spec.name == "scope";
           });
}

/// "eth0" and "eth0.100" are; "ifconfig.me", "203.0.113" and "fd00:7" are not.
bool is_interface_name(std::string_view text) {
    const std::string_view vlan = text.substr(std::min(text.find('.'), text.size()));
    return !text.empty() && text.size() <= interface_chars_max && text.front() > '9' &&
           text.find_first_of("/: ") == std::string_view::npos &&
           vlan.find_first_not_of(".0123456789") == std::string_view::npos;
}

Result<AddressResolver> resolver_of_address(const std::string& text) {
    if (const auto address = parse_ip(text)) {
        if (address->is_unspecified() || address->is_link_local() ||
            address->is_multicast_or_broadcast()) {
            return fail(in_quotes(text) + " is not an address that visitors can reach");
        }
        return AddressResolver{"static", {{"address", address->ip_text()}}};
    }
    std::string_view rest = text;
    if (const auto scheme = take_scheme(rest)) {
        const Json config = {{"url", *scheme + "://" + std::string(rest)}};
        const auto settings = seed::Settings::read(config, seed::http_resolver_rows);
        if (!settings) return fail("the " + settings.error().message);
        return AddressResolver{"http", config};
    }
    if (is_cloud_resolver(text)) return AddressResolver{lower(text), {{"scope", "public"}}};
    if (is_interface_name(text)) return AddressResolver{"interface", {{"interface", text}}};
    return fail(in_quotes(text) +
                " must be an IP address, the name of an interface, ec2, gcp, digitalocean, "
                "hetzner, or a URL that begins with https://");
}

/// "ipv4" or "ipv6"; empty if only the resolver's answer tells.
std::string_view family_of_literal(const AddressResolver& resolver) {
    if (resolver.first != "static") return "";
    return parse_ip(resolver.second["address"].get<std::string>())->is_ipv4() ? "ipv4" : "ipv6";
}

void read_public_addresses(const Setting& key, PublicDns& to) {
    const auto texts = key.fields.texts(key.spec.name);
    if (!texts) return;
    const auto refuse_pair = [&key] { key.refuse("must be one address, or two: IPv4 and IPv6"); };
    if (texts->size() > 2) return refuse_pair();
    for (const std::string& text : *texts) {
        const auto resolver = resolver_of_address(text);
        if (!resolver) return key.refuse(resolver.error().message);
        to.resolvers.push_back(*resolver);
    }
    if (to.resolvers.size() < 2) return;
    if (family_of_literal(to.resolvers[0]) == "ipv6" ||
        family_of_literal(to.resolvers[1]) == "ipv4") {
        std::swap(to.resolvers[0], to.resolvers[1]);
    }
    for (std::size_t i = 0; i < 2; ++i) {
        const std::string_view family = i == 0 ? "ipv4" : "ipv6";
        const std::string_view given = family_of_literal(to.resolvers[i]);
        if (given.empty()) to.resolvers[i].second["family"] = family;
        if (!given.empty() && given != family) return refuse_pair();
    }
}

constexpr auto public_dns_table = std::to_array<KeyRow<PublicDns>>({
    {"provider", takes::word({}), required_key, Shown::All, Needs::Restart, "the DNS provider",
     read_dns_provider},
    {"provider-config", takes::object(), "{}", Shown::All, Needs::Restart,
     "settings of the provider", read_dns_provider_config},
    {"zone", takes::text, required_key, Shown::All, Needs::Restart,
     "the zone, such as `example.com`", read_dns_zone},
    {"names", takes::list(takes::text, kept_names_max), no_default, Shown::All, Needs::Restart,
     "the names whose A and AAAA records the balancers manage. Omit this to use the zone only for "
     "certificates",
     read_kept_names},
    {"ttl", takes::duration(std::chrono::seconds{1}, std::chrono::hours{24}), R"("60s")",
     Shown::All, Needs::Restart,
     "the TTL of a name's first record; further records reuse the existing TTL", read_dns_ttl},
    {"address", takes::list(takes::text, 2),
     in_words("the public address from `resolver`'s cloud, or of an interface"), Shown::NoQuery,
     Needs::Restart,
     "this balancer's public address: an IP address, an interface, `ec2`, `gcp`, `digitalocean`, "
     "`hetzner`, or a URL that returns the caller's address. If you give two, the second is for "
     "IPv6",
     read_public_addresses},
});

std::vector<KeySpec> public_dns_keys() {
    std::vector<KeySpec> keys = specs_of(public_dns_table);
    keys.front().type.words = dns_provider_words();
    return keys;
}

constexpr auto public_dns_section = std::to_array<BalancerRow>({
    {"public-dns", takes::object(public_dns_keys), no_default, Shown::All, Needs::Restart,
     "the [DNS zone](dns-providers.md) for failover records and DNS-01 challenges",
     [](const Setting& key, auto& to) {
         Json* const object = key.fields.object(key.spec.name);
         if (object != nullptr) read_object(public_dns_table, *object, key, to.public_dns);
     }},
});

}  // namespace

std::span<const BalancerRow> public_dns_rows() {
    return public_dns_section;
}

void fit_public_resolvers(Config& config) {
    PublicDns& dns = config.load_balancer_config.public_dns;
    if (dns.zone.provider.empty() || !is_cloud_resolver(config.resolver)) return;
    if (dns.resolvers.empty()) dns.resolvers.emplace_back(config.resolver, Json::object());
    for (auto& [name, settings] : dns.resolvers) {
        if (name != config.resolver) continue;
        settings["scope"] = "public";
        for (const auto& [key, value] : config.resolver_config.items()) {
            if (key != "family") settings.emplace(key, value);
        }
    }
}

}  // namespace scrimp::app

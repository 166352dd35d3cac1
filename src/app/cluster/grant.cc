#include "app/cluster/grant.h"

#include <algorithm>
#include <array>

#include "app/config/keyring_file.h"
#include "seed/document.h"
#include "service/admission/invitation_exchange.h"
#include "service/application/access_control.h"
#include "service/application/options_json.h"
#include "service/members/balancer_guards.h"
#include "text/json_fields.h"
#include "text/json_writer.h"
#include "text/struct_fields.h"

namespace scrimp::service {

static void visit_fields(StructFields& json, UsedName& used) {
    json.required("name", used.name);
    visit_endpoint(json, "address", used.address);
    json.unless_empty("online", used.is_online);
}

}  // namespace scrimp::service

namespace scrimp::app {
namespace {

/// Half of what a client accepts: about 500 names.
constexpr std::size_t granted_names_bytes_max = service::invitation_answer_bytes_max / 2;

constexpr std::size_t granted_guards_bytes_max = service::invitation_answer_bytes_max / 4;

/// Together below the limit of `providers`.
constexpr std::size_t granted_stores_max = 8;
constexpr std::size_t granted_balancers_max = 8;

/// `file` and `exec` depend on the machine.
constexpr auto portable_providers =
    std::to_array<std::string_view>({"dns", "etcd", "http", "manual", "s3"});

/// Whether an entry of `providers` means the same on another machine, and has no credentials.
bool is_portable(const Json& entry) {
    const std::string name = string_at(entry, "provider");
    const Json& settings = value_at(entry, "provider-config");
    if (std::ranges::count(portable_providers, name) == 0 || !settings.is_object()) return false;
    for (const seed::Setting& row : (*providers::find_provider(name))->settings) {
        const KeySpec& key = row.spec;
        const bool is_private = key.shown == Shown::Nothing || key.name.ends_with("-file");
        if (is_private && settings.contains(key.name)) return false;
    }
    return true;
}

Json portable_settings(const Json& settings) {
    Json kept = Json::object();
    for (const char* const key : shared_gossip_keys) {
        if (!value_at(settings, key).is_null()) kept[key] = settings[key];
    }
    const auto gossip = kept.find("gossip-config");
    if (gossip != kept.end() && gossip->is_object()) gossip->erase("keyring-file");
    if (gossip != kept.end() && (!gossip->is_object() || gossip->empty())) kept.erase(gossip);
    for (const Json& entry : list_at(settings, "providers")) {
        if (!is_portable(entry)) continue;
        kept["providers"].push_back(
            {{"provider", entry["provider"]}, {"provider-config", entry["provider-config"]}});
    }
    return kept;
}

/// Keeps only access rules, so that a grant cannot make the balancer publish one of its files.
Json checked_guards(const Json& sent) {
    service::RoutingPolicy policy;
    for (const auto& [subject, options] : sent.items()) {
        const auto rule = service::parse_override(options);
        if (!rule) return {};
        policy.overrides.emplace(subject, *rule);
    }
    return service::portable_guards(policy);
}

struct SentGrant {
    std::string balancer;
    Json settings;
    std::vector<std::string> guards;
    std::string seen_at;
    std::optional<service::TunnelOffer> tunnel;
    Json keys{};  ///< As in a keyring file.
    std::vector<service::UsedName> names{};
    Json site_guards{};
};

void visit_fields(StructFields& json, SentGrant& grant) {
    json.optional("balancer", grant.balancer);
    json.required("settings", grant.settings);
    json.optional("guards", grant.guards, {.entries = service::applications_max});
    json.optional("seen-at", grant.seen_at);
    json.unless_empty("tunnel", grant.tunnel);
    json.unless_empty("keys", grant.keys);
    json.unless_empty("names", grant.names);
    json.unless_empty("site-guards", grant.site_guards);
}

}  // namespace

Json manual_provider(const Endpoint& node) {
    Json settings{{"ip", node.ip_text()}};
    if (node.port != seed::port_default) settings["port"] = node.port;
    return {{"provider", "manual"}, {"provider-config", std::move(settings)}};
}

std::vector<std::string> guards_of(const Config& config) {
    const LoadBalancerConfig& balancer = config.load_balancer_config;
    std::vector<std::string> keys;
    if (!balancer.admission.rules.empty()) keys.emplace_back("admission");
    if (balancer.admission.require_permit) keys.emplace_back("require-permit");
    const auto guards = [](const auto& each) { return service::has_guard(each.second.said); };
    if (std::ranges::any_of(balancer.policy.overrides, guards)) keys.emplace_back("applications");
    return keys;
}

std::string grant_text(const Config& config, const std::vector<Endpoint>& balancers,
                       const Endpoint& from, const std::optional<service::TunnelOffer>& tunnel,
                       const std::vector<service::UsedName>& names) {
    const wire::Envelope& envelope = config.gossip.envelope;
    Json settings = config.fixed;
    if (!envelope.verify_incoming) settings["gossip-config"]["verify-incoming"] = false;
    if (!envelope.verify_outgoing) settings["gossip-config"]["verify-outgoing"] = false;
    Json& seeds = settings["providers"] = Json::array();
    for (const ProviderChoice& store : config.providers) {
        // Without a key anybody can make an invitation, and the URL of a store may be a secret.
        if (envelope.keys.empty() || store.name == "manual") continue;
        if (seeds.size() == granted_stores_max) break;
        seeds.push_back({{"provider", store.name}, {"provider-config", store.config}});
    }
    for (std::size_t i = 0; i < std::min(balancers.size(), granted_balancers_max); ++i) {
        seeds.push_back(manual_provider(balancers[i]));
    }
    SentGrant grant{config.node_name, portable_settings(settings), guards_of(config),
                    from.ip_text(), tunnel};
    for (const ByteView key : envelope.keys.secrets()) grant.keys.push_back(key_text(key));
    const Json guards = service::portable_guards(config.load_balancer_config.policy);
    if (!envelope.keys.empty() && json_text(guards).size() <= granted_guards_bytes_max)
        grant.site_guards = guards;
    std::size_t names_bytes = 0;
    for (const service::UsedName& used : names) {
        names_bytes += json_text(struct_json(used)).size() + 1;
        // In a cluster without a key, anybody can make an invitation.
        if (envelope.keys.empty() || names_bytes > granted_names_bytes_max) break;
        grant.names.push_back(used);
    }
    return json_text(struct_json(std::move(grant)));
}

Result<Grant> parse_grant(std::string_view text) {
    const auto sent = parse_struct<SentGrant>(text).value_or(SentGrant{});
    Grant grant{.balancer = sent.balancer,
                .settings = portable_settings(sent.settings),
                .guards = sent.guards,
                .seen_at = sent.seen_at,
                .tunnel = sent.tunnel,
                .names = sent.names,
                .site_guards = checked_guards(sent.site_guards)};
    const Result<wire::Keyring> read =
        sent.keys.is_null() ? wire::Keyring() : parse_keyring(json_text(sent.keys));
    if (!read || !grant.settings.contains("providers")) {
        return fail("sent settings that this version cannot read: upgrade scrimplb here");
    }
    grant.keys = *read;
    return grant;
}

}  // namespace scrimp::app

#include "app/config/sections.h"

#include <algorithm>
#include <chrono>
#include <string>
#include <utility>

#include <boost/asio/io_context.hpp>

#include "app/config/rows.h"
#include "providers/providers.h"
#include "seed/document.h"
#include "seed/settings.h"
#include "text/duration.h"
#include "text/json_writer.h"
#include "text/url.h"

namespace scrimp::app {
namespace {

/// Providers are asked one after the other until one succeeds; with more, a start would take too
/// long.
constexpr std::size_t providers_max = 16;

/// An entry is renewed by the first publication after a third of its expiry. So one of three
/// publications in a row may fail before the entry expires.
constexpr int publications_per_expiry = 3;

/// Returns the object at `key` without null members, which count as not given; empty if the key is
/// missing. The values get their canonical spelling, which helpers
/// understand.
Json read_provider_settings(Fields& fields, std::string_view key, seed::SettingRows rows) {
    Json kept = Json::object();
    Json* object = fields.object(key);
    if (object == nullptr) return kept;
    seed::spell_settings(*object, rows);
    for (const auto& [name, value] : object->items()) {
        if (value.is_null()) continue;
        kept[name] = value;
        if (!value.is_string()) continue;
        const auto& text = value.get_ref<const std::string&>();
        if (has_scheme(text)) continue;  // It may hold a signature.
        std::string doubt = doubt_about(text);
        if (doubt.empty()) doubt = doubt_about_port(text, seed::port_default);
        if (!doubt.empty()) fields.warn(std::string(key) + "." + name, doubt);
    }
    return kept;
}

/// What S3 would refuse once it is asked. Stores with an endpoint of their own have other regions.
void warn_of_s3(Fields& fields, const Json& config) {
    const auto consists_of = [&config](const char* key, std::string_view others) {
        return std::ranges::all_of(config[key].get_ref<const std::string&>(), [others](char c) {
            return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
                   others.find(c) != std::string_view::npos;
        });
    };
    constexpr std::size_t bucket_chars_min = 3;
    constexpr std::size_t bucket_chars_max = 63;
    const std::size_t length = config["bucket"].get_ref<const std::string&>().size();
    if (length < bucket_chars_min || length > bucket_chars_max || !consists_of("bucket", ".-_")) {
        fields.warn(
            "provider-config.bucket",
            json_text(config["bucket"]) +
                " is not a valid bucket name, which has 3 to 63 letters, digits, dots and hyphens");
    }
    if (config.contains("endpoint")) return;
    // Availability zones, such as eu-west-1a, have a letter behind the number.
    const auto& region = config["region"].get_ref<const std::string&>();
    const bool is_region = region.find_last_of("0123456789") == region.size() - 1;
    if (!is_region || !consists_of("region", "-")) {
        fields.warn(
            "provider-config.region",
            json_text(config["region"]) + " is not a valid region. Use a name such as eu-west-1");
    }
}

/// Reads `provider` and `provider-config` of one object. Adds nothing if no provider is named.
void read_provider(Fields& fields, Config& config) {
    const std::string name = fields.trimmed_text("provider").value_or("");
    const auto provider = providers::find_provider(name);
    const auto rows = provider ? (*provider)->settings : seed::SettingRows();
    ProviderChoice choice{.name = "",
                          .config = read_provider_settings(fields, "provider-config", rows)};
    if (name.empty()) return;
    if (!provider) {
        fields.refuse("provider", provider.error().message);
        return;
    }
    choice.name = (*provider)->name;
    boost::asio::io_context unused;  // The store gets no request.
    const auto store = (*provider)->open(choice.config, unused);
    if (!store) {
        fields.refuse_below("provider-config", store.error().message);
        return;
    }
    if (choice.name == "s3") warn_of_s3(fields, choice.config);
    config.providers.push_back(std::move(choice));
}

void read_provider_list(Json& list, Config& config, scrimp::Mistakes& mistakes) {
    for (std::size_t i = 0; i < list.size(); ++i) {
        const std::string place = "providers[" + std::to_string(i) + "]";
        if (!list[i].is_object()) {
            mistakes.add(config.path, place,
                         "must be an object with 'provider' and 'provider-config', not " +
                             std::string(kind_of(list[i])));
            continue;
        }
        Fields fields(list[i], config.path, place + ".", mistakes);
        const std::size_t mistakes_before = mistakes.count();
        const std::size_t known_before = config.providers.size();
        read_provider(fields, config);
        fields.refuse_unknown();
        if (mistakes.count() == mistakes_before && config.providers.size() == known_before) {
            fields.refuse("provider", "required, and missing");
        }
    }
}

/// Opens each provider to check its settings, but sends no request.
void read_providers(Fields& fields, Config& config, scrimp::Mistakes& mistakes) {
    Json* list = fields.list("providers");
    if (list == nullptr) return read_provider(fields, config);
    if (fields.is_given("provider") || fields.is_given("provider-config")) {
        fields.refuse(
            "providers",
            "cannot be combined with 'provider' or 'provider-config'; move them into the list");
    } else if (list->size() > providers_max) {
        fields.refuse("providers", "has " + std::to_string(list->size()) +
                                       " entries, the maximum is " + std::to_string(providers_max));
    } else {
        read_provider_list(*list, config, mistakes);
    }
}

void read_resolver(Fields& fields, Config& config) {
    const std::string name = fields.trimmed_text("resolver").value_or("");
    const auto resolver = providers::find_resolver(name);
    const auto rows = resolver ? (*resolver)->settings : seed::SettingRows();
    config.resolver_config = read_provider_settings(fields, "resolver-config", rows);
    if (name.empty()) return;
    if (!resolver) {
        fields.refuse("resolver", resolver.error().message);
        return;
    }
    config.resolver = (*resolver)->name;
    boost::asio::io_context unused;  // The source gets no request.
    const auto source = (*resolver)->open(config.resolver_config, unused);
    if (!source) fields.refuse_below("resolver-config", source.error().message);
}

std::vector<KeySpec> listed_provider_keys();

constexpr auto seeds_table = std::to_array<NodeRow>({
    {"providers", takes::list(takes::object(listed_provider_keys), providers_max), no_default,
     Shown::All, Needs::Restart, "a list of [several seed providers](seeds.md#several-providers)",
     [](const Setting& key, auto& to) { read_providers(key.fields, to.config, key.mistakes); }},
    {"provider", takes::word({}), no_default, Shown::All, Needs::Restart,
     "the [seed provider](seeds.md)"},
    {"provider-config", takes::object(), "{}", Shown::All, Needs::Restart,
     "settings of the provider"},
    {"resolver", takes::word({}), no_default, Shown::All, Needs::Restart,
     "how the node [finds its own address](seeds.md#resolvers)",
     [](const Setting& key, auto& to) { read_resolver(key.fields, to.config); }},
    {"resolver-config", takes::object(), "{}", Shown::All, Needs::Restart,
     "settings of the resolver"},
});

/// `provider` and `provider-config`.
std::vector<KeySpec> listed_provider_keys() {
    std::vector<KeySpec> keys = specs_of(std::span(seeds_table).subspan(1, 2));
    keys.front().is_required = true;
    return keys;
}

}  // namespace

std::span<const NodeRow> seeds_rows() {
    return seeds_table;
}

void fit_expiries(Fields& fields, Config& config) {
    const LoadBalancerConfig& balancer = config.load_balancer_config;
    const auto least = std::chrono::ceil<std::chrono::seconds>(
        publications_per_expiry * (balancer.push_period + balancer.push_jitter));
    const std::string spelled = std::to_string(least.count()) + "s";
    for (std::size_t i = 0; i < config.providers.size(); ++i) {
        ProviderChoice& choice = config.providers[i];
        boost::asio::io_context unused;  // The store gets no request.
        const providers::Provider& provider = **providers::find_provider(choice.name);
        if (!provider.expires || !(*provider.open(choice.config, unused))->publishes()) continue;
        const Json* const given = find_member(choice.config, "expiry");
        if (given == nullptr) {
            if (least > seed::expiry_default) choice.config["expiry"] = spelled;
        } else if (const auto expiry = parse_duration(given->get<std::string>());
                   expiry && *expiry < least) {
            const std::string place = "providers[" + std::to_string(i) + "].";
            fields.refuse((fields.is_given("providers") ? place : "") + "provider-config.expiry",
                          "'" + given->get<std::string>() + "' is below " + spelled +
                              ", which is 3 x (push-period + jitter), so a running node's seed "
                              "would expire; raise expiry, or lower push-period");
        }
    }
}

}  // namespace scrimp::app

#include "app/config/keys.h"

#include <algorithm>
#include <string>

#include "app/config/config.h"
#include "app/config/rows.h"
#include "providers/providers.h"
#include "seed/setting_rows.h"
#include "service/application/options_json.h"
#include "service/files/path_options.h"

namespace scrimp::app {
namespace {

void add_with_members(const std::vector<KeySpec>& keys, std::vector<KeySpec>& all) {
    for (const KeySpec& key : keys) {
        all.push_back(key);
        if (key.type.members != nullptr) add_with_members(key.type.members(), all);
    }
}

void add_section(const std::vector<KeySpec>& keys, const std::string& prefix,
                 KeysBySection& sections) {
    for (const KeySpec& key : keys) {
        sections[prefix].emplace_back(key.name);
        // The value of an option is no section: its words, such as `from`, would mislead.
        const bool is_option = std::ranges::count(service::option_keys(), key.name) > 0 ||
                               key.name == service::path_options_key;
        if (key.type.members == nullptr || is_option) continue;
        const std::string name = prefix + std::string(key.name);
        add_section(key.type.members(), name + (key.type.is_list ? "[0]." : "."), sections);
    }
}

}  // namespace

std::vector<PluginKeys> plugin_keys() {
    std::vector<PluginKeys> plugins;
    for (const providers::Provider& each : providers::all_providers()) {
        plugins.push_back({"provider", each.name, specs_of(each.settings)});
    }
    for (const providers::Resolver& each : providers::all_resolvers()) {
        plugins.push_back({"resolver", each.name, specs_of(each.settings)});
    }
    for (const seed::DnsProvider& each : seed::dns_providers) {
        plugins.push_back({"dns", each.name, specs_of(each.settings)});
    }
    return plugins;
}

std::vector<KeySpec> all_keys() {
    std::vector<KeySpec> all;
    add_with_members(node_keys(), all);
    for (const PluginKeys& plugin : plugin_keys()) add_with_members(plugin.keys, all);
    return all;
}

KeysBySection keys_by_section() {
    KeysBySection sections;
    add_section(node_keys(), "", sections);
    return sections;
}

}  // namespace scrimp::app

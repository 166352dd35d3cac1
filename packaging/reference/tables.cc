#include <algorithm>
#include <chrono>

#include <fmt/format.h>

#include "app/config/keys.h"
#include "app/config/option_examples.h"
#include "proxy/custom/template.h"
#include "reference.h"
#include "service/application/options_json.h"

namespace scrimp::reference {
namespace {

using Keys = std::vector<KeySpec>;

std::string code(std::string_view text) {
    return "`" + std::string(text) + "`";
}

/// "`a`, `b`, `c`", with `last` before the last word.
std::string code_list(const std::vector<std::string>& words, std::string_view last = ", ") {
    std::string text;
    for (const std::string& word : words) {
        if (!text.empty()) text += &word == &words.back() ? last : ", ";
        text += code(word);
    }
    return text;
}

std::string time_text(Duration time) {
    using namespace std::chrono_literals;
    if (time == 0s) return code("0s");
    if (time % 1h == 0s) return code(std::to_string(time / 1h) + "h");
    if (time % 1min == 0s) return code(std::to_string(time / 1min) + "m");
    if (time % 1s == 0s) return code(std::to_string(time / 1s) + "s");
    return code(std::to_string(time / 1ms) + "ms");
}

/// One value, or the entries of a list.
std::string kind_text(const KeySpec& key) {
    const ValueType& type = key.type;
    const std::string plural = type.is_list ? "s" : "";
    const std::string bounds = std::to_string(type.least) + " to " + std::to_string(type.most);
    if (!type.label.empty()) return std::string(type.label);
    switch (type.kind) {
        case ValueKind::Flag:
            return "true or false";
        case ValueKind::Number:
            return "number, " + bounds;
        case ValueKind::Percentage:
            return "percent, " + bounds;
        case ValueKind::Port:
            return "port" + plural;
        case ValueKind::PortRange:
            return type.is_list ? "ports and ranges" : "port or range";
        case ValueKind::Interval:
            return "duration, " + time_text(type.shortest) + " to " + time_text(type.longest);
        case ValueKind::Text:
            return "string" + plural;
        case ValueKind::Path:
            return "path" + plural;
        case ValueKind::Word:
            return code_list(words_of(key), type.is_list ? ", " : " or ");
        case ValueKind::Url:
            return "URL" + plural;
        case ValueKind::Cidr:
            return "network" + plural;
        case ValueKind::Command:
            return "command";
        case ValueKind::Object:
            return "object" + plural;
    }
    return "";
}

std::string key_table(const Keys& keys) {
    std::string text = "| key | type | default | meaning |\n|---|---|---|---|\n";
    for (const KeySpec& key : keys) {
        std::string usual(key.default_help.empty() ? "none" : key.default_help);
        if (!key.default_json.empty()) usual = code(key.default_json);
        if (key.is_required) usual = "required";
        text += "| " + code(key.name) + " | " + type_text(key) + " | " + usual + " | " +
                std::string(key.help) + " |\n";
    }
    return text;
}

std::string example_of(const app::OptionExample& example) {
    if (!example.flags.empty()) return std::string(example.flags);
    return fmt::format("--{}{}{}", example.key, example.value.empty() ? "" : " ", example.value);
}

/// A list of the application options in one group of `scrimplb serve --help`.
std::string option_list(std::string_view group) {
    const Keys keys = app::application_keys();
    std::string text;
    for (const app::OptionExample& example : app::option_examples) {
        if (example.group != group) continue;
        const KeySpec& key = *std::ranges::find(keys, example.key, &KeySpec::name);
        const std::string usual =
            key.default_json.empty() ? std::string(key.default_help) : code(key.default_json);
        const std::string type = key.type.kind == ValueKind::Flag ? "flag" : type_text(key);
        text += fmt::format("- **{}** ({}{}{}): {}. Example: {}\n", code(key.name), type,
                            usual.empty() ? "" : "; default: ", usual, key.help,
                            code(example_of(example)));
    }
    return text;
}

template <class Predicate>
Keys filtered(Keys keys, Predicate is_kept) {
    std::erase_if(keys, [&is_kept](const KeySpec& key) { return !is_kept(key); });
    return keys;
}

Keys members_of(const Keys& keys, std::string_view name) {
    return std::ranges::find(keys, name, &KeySpec::name)->type.members();
}

bool is_option(const KeySpec& key) {
    return std::ranges::count(service::option_keys(), key.name) > 0;
}

Keys keys_of_plugin(std::string_view kind, std::string_view name) {
    const std::vector<app::PluginKeys> plugins = app::plugin_keys();
    const auto is_it = [&](const auto& each) { return each.kind == kind && each.name == name; };
    return std::ranges::find_if(plugins, is_it)->keys;
}

std::string live_table() {
    const auto row = [](const std::string& section, const Keys& keys) {
        std::vector<std::string> names;
        for (const KeySpec& key : keys) {
            if (key.is_live) names.emplace_back(key.name);
        }
        if (names.empty()) return std::string();
        return "| " + section + " | " + code_list(names) + " |\n";
    };
    std::string text = "| section | keys that a reload applies |\n|---|---|\n";
    text += row("top level", app::node_keys());
    for (const KeySpec& key : app::node_keys()) {
        if (key.is_live || key.type.members == nullptr || key.type.is_list) continue;
        text += row(code(key.name), key.type.members());
    }
    return text;
}

/// The names within an object of a template's model.
std::string names_within(const kainjow::mustache::data& object) {
    std::vector<std::string> names;
    for (const std::string_view name : proxy::custom_names()) {
        const bool is_everywhere = name == "first" || name == "last";
        if (!is_everywhere && object.get(std::string(name)) != nullptr) names.emplace_back(name);
    }
    return code_list(names);
}

/// Describes the options as a template gets them for an application that has all.
std::string variable_table() {
    service::RoutingTable table = proxy::example_table();
    table.closed.clear();
    const auto model = proxy::custom_model(table, {}, "");
    const auto& application = model.get("applications")->list_value().front();
    std::string text = "| option | value |\n|---|---|\n";
    for (const KeySpec& key : filtered(app::application_keys(), is_option)) {
        const std::string name = proxy::custom_name_of(key);
        if (name.empty()) continue;
        const auto& value = *application.get(name);
        std::string form = key.type.kind == ValueKind::Word ? type_text(key) : "text";
        if (value.is_bool()) form = "flag";
        if (value.is_object()) form = names_within(value);
        if (value.is_list()) form = "list of " + names_within(value.list_value().front());
        text += "| " + code(name) + " | " + form + " |\n";
    }
    return text;
}

}  // namespace

std::vector<std::string> words_of(const KeySpec& key) {
    std::vector<std::string> words(key.type.words.begin(), key.type.words.end());
    if (!words.empty()) return words;
    for (const app::PluginKeys& plugin : app::plugin_keys()) {
        if (plugin.kind == key.name) words.emplace_back(plugin.name);
    }
    return words;
}

std::string type_text(const KeySpec& key) {
    const std::size_t most = key.type.entries_max;
    return (key.type.is_list ? "list of " : "") + kind_text(key) +
           (most > 0 ? ", at most " + std::to_string(most) : "");
}

std::map<std::string, std::string> tables() {
    const Keys application = app::application_keys();
    Keys own = filtered(application, [](const KeySpec& key) {
        return !is_option(key) &&
               std::ranges::count(app::option_examples, key.name, &app::OptionExample::key) == 0;
    });
    std::ranges::stable_partition(own, &KeySpec::is_required);
    return {{"node", key_table(app::node_keys())},
            {"gossip-config", key_table(members_of(app::node_keys(), "gossip-config"))},
            {"tunnel", key_table(members_of(app::node_keys(), "tunnel"))},
            {"load-balancer-config", key_table(app::balancer_keys())},
            {"floating-address", key_table(members_of(app::balancer_keys(), "floating-address"))},
            {"automatic-https", key_table(members_of(app::balancer_keys(), "automatic-https"))},
            {"admission", key_table(members_of(app::balancer_keys(), "admission"))},
            {"backend-config", key_table(app::backend_keys())},
            {"application", key_table(own)},
            {"access options", option_list(app::option_group::access)},
            {"path options", option_list(app::option_group::paths)},
            {"request options", option_list(app::option_group::requests)},
            {"target options", option_list(app::option_group::target)},
            {"balancing options", option_list(app::option_group::balancing)},
            {"health-check", key_table(app::health_check_keys())},
            {"provider s3", key_table(keys_of_plugin("provider", "s3"))},
            {"provider http", key_table(keys_of_plugin("provider", "http"))},
            {"provider etcd", key_table(keys_of_plugin("provider", "etcd"))},
            {"provider dns", key_table(keys_of_plugin("provider", "dns"))},
            {"provider exec", key_table(keys_of_plugin("provider", "exec"))},
            {"resolver ec2", key_table(keys_of_plugin("resolver", "ec2"))},
            {"public-dns", key_table(members_of(app::balancer_keys(), "public-dns"))},
            {"dns cloudflare", key_table(keys_of_plugin("dns", "cloudflare"))},
            {"dns route53", key_table(keys_of_plugin("dns", "route53"))},
            {"dns hetzner", key_table(keys_of_plugin("dns", "hetzner"))},
            {"dns rfc2136", key_table(keys_of_plugin("dns", "rfc2136"))},
            {"dns lexicon", key_table(keys_of_plugin("dns", "lexicon"))},
            {"dns exec", key_table(keys_of_plugin("dns", "exec"))},
            {"live keys", live_table()},
            {"variables of options", variable_table()}};
}

}  // namespace scrimp::reference

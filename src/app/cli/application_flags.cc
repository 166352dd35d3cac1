#include "app/cli/application_flags.h"

#include <algorithm>

#include <CLI/CLI.hpp>

#include "app/config/keys.h"
#include "app/config/option_examples.h"
#include "app/config/rows.h"
#include "app/config/sections.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

/// The help of a row without its Markdown.
std::string plain_help(std::string help) {
    for (auto link = help.find("]("); link != std::string::npos; link = help.find("](")) {
        help.erase(link, help.find(')', link) + 1 - link);
    }
    std::erase_if(help, [](char c) { return c == '[' || c == '`'; });
    return help;
}

void add_key_flag(CLI::App& command, const KeySpec& key, const OptionExample& shown,
                  std::vector<std::string>& values) {
    const std::string name(key.name);
    const std::string group(shown.group);
    std::string help = plain_help(std::string(key.help));
    if (key.type.kind != ValueKind::Flag) {
        if (!key.type.words.empty()) help += "; one of " + shortened_list(key.type.words);
        const auto take = [&values](const std::string& value) { values.push_back(value); };
        command.add_option_function<std::string>("--" + name, take, help)
            ->type_name(shown.value.empty() ? "VALUE" : std::string(shown.value))
            ->group(group)
            ->trigger_on_parse();
        return;
    }
    for (const bool on : {true, false}) {
        // The count is negative for --KEY=false.
        const auto take = [&values, on](std::int64_t count) {
            values.emplace_back((count > 0) == on ? "true" : "false");
        };
        const bool is_default = on == (key.default_json == "true");
        command.add_flag_function((on ? "--" : "--no-") + name, take, (on ? "" : "do not ") + help)
            ->group(is_default ? "" : group);  // "" hides it.
    }
}

}  // namespace

void add_application_flags(CLI::App& command,
                           std::map<std::string, std::vector<std::string>>& typed) {
    const auto row_of = [](const KeySpec& key) {
        return std::ranges::find(option_examples, key.name, &OptionExample::key);
    };
    std::vector<KeySpec> keys = application_keys();
    std::ranges::stable_sort(keys, {}, row_of);
    for (const KeySpec& key : keys) {
        if (key.is_required || key.name == schema_key || key.name == "application-port") continue;
        add_key_flag(command, key,
                     row_of(key) == option_examples.end() ? OptionExample{} : *row_of(key),
                     typed[std::string(key.name)]);
    }
}

}  // namespace scrimp::app

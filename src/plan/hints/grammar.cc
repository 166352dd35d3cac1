#include "plan/hints/grammar.h"

#include <algorithm>

#include "base/lines.h"

namespace scrimp::plan {

const CommandSyntax* Grammar::find_command(std::string_view name) const {
    const auto found = std::ranges::find_if(commands, [name](const CommandSyntax& each) {
        return each.name == name || std::ranges::count(each.aliases, name) > 0;
    });
    return found == commands.end() ? nullptr : &*found;
}

std::vector<std::string_view> Grammar::commands_in(std::string_view group) const {
    std::vector<std::string_view> names;
    for (const CommandSyntax& each : commands) {
        std::string_view name = each.name;
        const bool is_inside = group.empty() || (skip(name, group) && skip(name, " "));
        if (is_inside && !name.empty() && name.find(' ') == std::string_view::npos)
            names.push_back(name);
    }
    return names;
}

bool Grammar::has_setting(std::string_view key) const {
    const std::string suffix = "." + std::string(key);
    return std::ranges::any_of(
        settings, [&](const std::string& each) { return each == key || each.ends_with(suffix); });
}

const FlagSyntax* find_flag(std::span<const FlagSyntax> flags, std::string_view name) {
    const auto found = std::ranges::find(flags, name, &FlagSyntax::name);
    return found == flags.end() ? nullptr : &*found;
}

}  // namespace scrimp::plan

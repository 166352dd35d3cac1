// Describes the commands, flags and keys that the program accepts. The command line parser fills
// it in, so that a hint never suggests a flag that the parser would reject.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace scrimp::plan {

struct FlagSyntax {
    std::string name;  ///< Without dashes. A flag with a short and a long name has two entries.
    bool takes_value = true;
};

struct CommandSyntax {
    std::string name;  ///< All of its words, such as "config render".
    std::vector<std::string> aliases{};
    std::vector<FlagSyntax> flags{};
    std::vector<std::string> required{};  ///< Placeholders for the required arguments.
    std::size_t arguments_max = 0;
};

struct Grammar {
    /// Includes groups of commands, such as "config", and the program itself with an empty name.
    std::vector<CommandSyntax> commands{};
    std::vector<FlagSyntax> site_options{};
    std::vector<std::string> settings{};  ///< Of the node, with their sections: "tunnel.mtu".
    std::vector<std::string> proxies{};   ///< The values of `setup balancer --proxy`.
    std::vector<std::string> guards{};    ///< The site options that restrict access.

    /// Finds a command by its name or an alias. Returns null if there is none.
    [[nodiscard]] const CommandSyntax* find_command(std::string_view name) const;
    /// The last words of the commands in a group. An empty name selects the top level.
    [[nodiscard]] std::vector<std::string_view> commands_in(std::string_view group) const;
    /// `key` may leave out any of the setting's outer sections.
    [[nodiscard]] bool has_setting(std::string_view key) const;
};

/// Returns null if no flag has this name.
[[nodiscard]] const FlagSyntax* find_flag(std::span<const FlagSyntax> flags, std::string_view name);

}  // namespace scrimp::plan

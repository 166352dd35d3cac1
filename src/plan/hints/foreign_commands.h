// The table of commands that users know from other tools, such as `renew`, `ps` and `tunnel
// status`, and what to do here instead. It also covers common misuses of our own commands.
#pragma once

#include <span>
#include <string_view>

namespace scrimp::plan {

struct ForeignCommand {
    /// The first words of the command line, with "|" between the alternatives for each word.
    std::string_view words;
    /// Our command that takes the same arguments. If this is empty, `advice` applies.
    std::string_view synonym{};
    std::string_view advice{};  ///< A text for fill_advice().
    /// If set, the row applies only if there is an argument for this placeholder of fill_advice().
    std::string_view needs{};
    /// Set if the parser accepts the command, which would then do something that the user did not
    /// mean. This is the error with which it is rejected.
    std::string_view rejection{};
};

/// The first matching row applies.
[[nodiscard]] std::span<const ForeignCommand> foreign_commands();

/// Words that other tools put before a command for sites, as in `app logs` and `site add`.
inline constexpr std::string_view site_nouns =
    "site|sites|app|apps|application|service|services|domain|domains|host|hosts|proxy|proxy-host|"
    "route|vhost|"
    "compose";

/// Words that stand for a command after `list` or `show`.
inline constexpr std::string_view listed_nouns =
    "nodes|machines|members|peers|backends|servers|certs|certificates|sites|apps|domains|hosts|"
    "services|routes|upstreams|logs|events|status|tunnels|metrics|errors|settings|options";

}  // namespace scrimp::plan

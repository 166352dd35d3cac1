// The table of flags and option names that users know from other tools, such as `--ssl`, `gzip` and
// `whitelist`, and what each of them corresponds to here. A row applies both to a flag of `serve`
// and to a key of `set`, unless it names other commands.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace scrimp::plan {

struct ForeignOption {
    enum class Effect : std::uint8_t {
        Rename,  ///< It is our option `ours`, with the typed value.
        Fixed,   ///< It is our option `ours` with `value`, whatever was typed.
        Site,    ///< Its value is the site.
        Target,  ///< Its value is the port or the folder.
        Scheme,  ///< The site needs the scheme `ours`.
        Drop,    ///< It has no equivalent, or is the default. The note says which.
    };

    std::string_view names;  ///< With "|" between them.
    Effect effect = Effect::Drop;
    bool takes_value = false;
    std::string_view ours{};
    /// For Rename: used if no value was typed, or only "on".
    std::string_view value{};
    std::string_view note{};  ///< A text for fill_advice().
    /// If set, the row applies only when the option is turned on, or off.
    std::optional<bool> when{};
    /// The first words of the commands to which the row applies. "*" stands for every command that
    /// has the flag `ours`.
    std::string_view commands = "serve|set|unset";

    [[nodiscard]] bool applies_to_sites() const { return commands.starts_with("serve|set"); }
};

[[nodiscard]] std::span<const ForeignOption> foreign_options();

/// The first row for this name, or null. An empty `command` or `is_on` matches every row.
[[nodiscard]] const ForeignOption* find_foreign_option(std::string_view command,
                                                       std::string_view name,
                                                       std::optional<bool> is_on);

/// The value for our option of a row with Effect::Rename. A password in `typed` is left out.
[[nodiscard]] std::string renamed_value(const ForeignOption& row,
                                        const std::optional<std::string>& typed);

inline constexpr std::string_view basic_auth_syntax =
    "basic-auth takes a user name, USER:HASH or file:PATH";
inline constexpr std::string_view asks_for_password =
    "The command asks for the password, so that it does not appear in your shell history.";

/// If `key` is basic-auth and `value` is not of its syntax, returns the value to use instead.
[[nodiscard]] std::optional<std::string> corrected_user(std::string_view key,
                                                        const std::string& value);

}  // namespace scrimp::plan

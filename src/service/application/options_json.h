// Reads and writes the options within an application's object, in configuration files and
// announcements (docs/applications.md lists the keys). All functions follow the table in
// option_rows.h.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "base/result.h"
#include "service/application/options.h"

namespace scrimp::service {

/// Keys of a backend, beside the options of its application.
inline constexpr std::string_view weight_key = "weight";
inline constexpr std::string_view label_key = "label";

/// All option keys in the order in which they are written, without weight_key and label_key.
[[nodiscard]] std::span<const std::string_view> option_keys();

/// The keys of all options that are set, in the order of option_keys().
[[nodiscard]] std::vector<std::string_view> said_keys(const Options& options);

/// The keys of those options without which the application must not be served.
[[nodiscard]] std::vector<std::string_view> essential_keys(const Options& options);

/// The options whose value in a configuration is the path of a file. Options has its contents.
[[nodiscard]] std::span<const std::string_view> file_keys();

/// Replaces the values that their rows do not show. Names of users and headers stay.
[[nodiscard]] Options without_secrets(Options options);

/// Reads an object that may have other keys too. The error names the key at fault, contains
/// printable ASCII only and gives a remedy. It never shows a text that may be a password.
[[nodiscard]] Result<Options> parse_options(const nlohmann::json& object);

/// Turns option values as people type them into those that parse_options() takes. For files, not
/// for what members announce. The error is like that of parse_options(), in UTF-8.
[[nodiscard]] Result<void> spell_options(nlohmann::json& object);

/// `,"key":value` for each option that is set, in the order of option_keys(). parse_options() reads
/// it back.
[[nodiscard]] std::string render_options(const Options& options);

/// The options as they are announced. If a balancer must not ignore one of them, they contain a
/// mark for which an older balancer rejects the application. parse_options() reads them back.
[[nodiscard]] std::string render_announced_options(const Options& options);
/// The keys for which a balancer of this level does not serve the application. 0: the original.
[[nodiscard]] std::vector<std::string_view> refused_at_level(std::uint64_t level,
                                                             const Options& options);
/// What such a balancer ignores if it serves it, in words that begin with the option's key.
[[nodiscard]] std::vector<std::string> ignored_at_level(std::uint64_t level,
                                                        const Options& options);

/// Like parse_options(). A key with an empty value, such as null or an empty list, removes that
/// option.
[[nodiscard]] Result<OptionsOverride> parse_override(const nlohmann::json& object);

/// The announced options with the operator's settings applied.
[[nodiscard]] Options apply(const OptionsOverride& wanted, Options announced);

}  // namespace scrimp::service

// What several providers and resolvers of scrimplb-fetch derive from their settings.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"
#include "base/time.h"
#include "seed/settings.h"

namespace scrimp::helpers {

using seed::Settings;

enum class Family : std::uint8_t { Ipv4, Ipv6 };
/// "IPv4", "IPv6".
[[nodiscard]] std::string_view name_of(Family family);
/// The key `family`; nullopt if it is not given.
[[nodiscard]] std::optional<Family> family_of(const Settings& settings);

/// How long the helper may work: `timeout` less the time to report the outcome, since the daemon
/// kills a helper that is late.
[[nodiscard]] Duration budget_of(const Settings& settings);

/// The content of the file that `key` names, without white space at its ends; empty if the key is
/// not given. The error names the key and the file, never the content.
[[nodiscard]] Result<std::string> read_secret(const Settings& settings, std::string_view key);

/// Reads a small file that a person wrote, as plain UTF-8 (text/edited_text.h). The error has the
/// cause and the remedy, but neither the path nor the content.
[[nodiscard]] Result<std::string> read_whole_file(const std::string& path, std::size_t bytes_max);

}  // namespace scrimp::helpers

// What the messages between balancers and backends share: their version, and how names and digests
// are read from untrusted JSON.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "service/application/metadata.h"
#include "text/json.h"

namespace scrimp::service {

/// The value of "scrimplb" in each message.
inline constexpr std::uint64_t message_version = 1;

/// 1 to 255 printable ASCII characters without spaces, as the configuration requires. Names of
/// other members may be any bytes; such members take no part in questions.
[[nodiscard]] bool is_plain_name(std::string_view name);

/// Nothing if `value` is null or not a string with a plain name.
[[nodiscard]] std::optional<std::string> read_name(const Json* value);
/// Nothing if `value` is null or not a string with a digest.
[[nodiscard]] std::optional<ListDigest> read_digest(const Json* value);

}  // namespace scrimp::service

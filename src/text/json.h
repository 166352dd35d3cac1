// Strict JSON for configuration files and for metadata of peers.
//
// nlohmann-json does the parsing; this wrapper adds checks. Duplicate keys are an error (otherwise
// the last one would silently win), depth and size are limited, errors have line and column, and
// nothing throws. Keys are converted to lower case, because Go's encoding/json, which the original
// Scrimp LB used, ignores case: "Port" is `port`, and "Port" beside "port" is a duplicate.
//
// The typed readers below return the value of a field, or a sentence to which the caller adds the
// key. They check the range of integers; nlohmann's get<uint16_t>() would turn -5 into 65531.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include <nlohmann/json.hpp>

#include "base/result.h"

namespace scrimp {

using Json = nlohmann::json;

struct JsonLimits {
    /// Far above the size of any honest configuration, seeds document or announcement.
    std::size_t bytes_max = std::size_t{1} << 20;
    /// Our own documents nest four deep.
    std::size_t depth_max = 16;
    /// Number of values. Each takes some 64 bytes of memory, while `[],` is only three bytes of
    /// text.
    std::size_t values_max = std::size_t{1} << 20;
};

/// Parses all of `text` as one value. Errors are: invalid syntax or UTF-8, text after the value,
/// duplicate keys, numbers that exceed a double, and anything beyond `limits`.
[[nodiscard]] Result<Json> parse_json(std::string_view text, const JsonLimits& limits = {});

/// The member with that key. Null if it is missing or JSON's null, which Go treats as missing.
/// `object` must be an object.
[[nodiscard]] const Json* find_member(const Json& object, std::string_view key);

[[nodiscard]] Result<std::string> read_text(const Json& value);
[[nodiscard]] Result<bool> read_bool(const Json& value);
/// 1 to 65535, as a number, or as a string like the original writes it.
[[nodiscard]] Result<std::uint16_t> read_port(const Json& value);

/// The type of a value for use in sentences: "a number", "a list" …
[[nodiscard]] std::string_view kind_of(const Json& value);

/// Parses a file that people write. It may contain comments and trailing commas, and have any form
/// that decode_text() accepts. Everything else is as in parse_json(). The error contains no value
/// of the file, and follows the file's name: "is empty", or "line 7, column 19: …".
[[nodiscard]] Result<Json> parse_edited_json(std::string_view bytes, const JsonLimits& limits = {});

}  // namespace scrimp

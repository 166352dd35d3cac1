// The frame of the messages in which members ask each other: a JSON object that begins with
// {"scrimplb":1,"message":"WORD". The word is the kind of the message.
#pragma once

#include <optional>
#include <string_view>

#include "base/bytes.h"
#include "text/json.h"
#include "text/json_writer.h"

namespace scrimp::service {

/// Returns a writer inside the object, for the other fields.
[[nodiscard]] JsonWriter begin_message(std::string_view word);
/// Adds the name of a member, which must satisfy is_plain_name().
void write_name(JsonWriter& json, std::string_view key, std::string_view name);
[[nodiscard]] Bytes end_message(JsonWriter json);

/// Nothing unless `text` is an object of our version whose "message" is a string.
[[nodiscard]] std::optional<Json> parse_message(std::string_view text, const JsonLimits& limits);

}  // namespace scrimp::service

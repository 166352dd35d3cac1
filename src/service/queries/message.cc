#include "service/queries/message.h"

#include <utility>

#include "base/assert.h"
#include "service/queries/message_fields.h"
#include "text/json_fields.h"
#include "text/json_writer.h"

namespace scrimp::service {

JsonWriter begin_message(std::string_view word) {
    JsonWriter json(JsonStyle::Compact);
    json.begin_object();
    json.field("scrimplb", message_version);
    json.field("message", word);
    return json;
}

void write_name(JsonWriter& json, std::string_view key, std::string_view name) {
    SCRIMP_ASSERT(is_plain_name(name));
    json.field(key, name);
}

Bytes end_message(JsonWriter json) {
    json.end_object();
    return to_bytes(std::string_view(std::move(json).take_without_newline()));
}

std::optional<Json> parse_message(std::string_view text, const JsonLimits& limits) {
    Result<Json> object = parse_json(text, limits);
    if (!object || value_at(*object, "scrimplb") != message_version) return std::nullopt;
    if (!value_at(*object, "message").is_string()) return std::nullopt;
    return *std::move(object);
}

}  // namespace scrimp::service

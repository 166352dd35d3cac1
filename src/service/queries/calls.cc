#include "service/queries/calls.h"

#include <string_view>

#include "service/queries/message.h"
#include "service/queries/message_fields.h"
#include "service/sites/site_records.h"
#include "text/json_fields.h"
#include "text/json_writer.h"

namespace scrimp::service {
namespace {

constexpr std::string_view call_head = R"({"scrimplb":1,"call":)";
/// The longest body has the records of a balancer.
constexpr std::size_t call_bytes_max = site_records_bytes_max + (std::size_t{2} << 20);

}  // namespace

Bytes encode_call(const PeerCall& call) {
    JsonWriter json(JsonStyle::Compact);
    json.begin_object();
    json.field("scrimplb", message_version);
    json.field("call", call.topic);
    json.field("from", call.from);
    json.field("number", call.number);
    if (call.is_answer) json.field("answers", true);
    json.raw_field("body", ascii_json_text(call.body));
    return end_message(std::move(json));
}

std::optional<PeerCall> decode_call(ByteView payload) {
    if (!text_of(payload).starts_with(call_head)) return std::nullopt;
    Result<Json> json = parse_json(text_of(payload), {.bytes_max = call_bytes_max});
    if (!json) return std::nullopt;
    auto from = read_name(find_member(*json, "from"));
    if (!from) return std::nullopt;
    return PeerCall{plain_text_at(*json, "call"), *std::move(from), count_at(*json, "number"),
                    flag_at(*json, "answers"), std::move((*json)["body"])};
}

}  // namespace scrimp::service

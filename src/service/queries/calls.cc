#include "service/queries/calls.h"

#include <string_view>

#include "service/queries/member_requests.h"
#include "service/routing/site_records.h"
#include "text/json_fields.h"

namespace scrimp::service {
namespace {

constexpr std::string_view call_head = R"({"scrimplb":1,"call":)";
/// The longest body has the records of a balancer.
constexpr std::size_t call_bytes_max = site_records_bytes_max + (std::size_t{2} << 20);

}  // namespace

Bytes encode_call(const PeerCall& call) {
    const std::string text =
        std::string(call_head) + Json(call.topic).dump() + ",\"from\":" + Json(call.from).dump() +
        ",\"number\":" + std::to_string(call.number) + (call.is_answer ? ",\"answers\":true" : "") +
        ",\"body\":" + call.body.dump(-1, ' ', true, Json::error_handler_t::replace) + "}";
    return to_bytes(std::string_view(text));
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

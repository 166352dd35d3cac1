#include "service/entrance/records.h"

#include "service/entrance/zone_json.h"
#include "text/json_members.h"
#include "text/json_writer.h"

namespace scrimp::service {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(RecordSet, name, type, values, ttl)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(RecordChange, name, type, add, remove, ttl,
                                                expected)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(RecordsRequest, zone, changes, reads)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(RecordsResult, fate, reason, retry_seconds, sets,
                                                has_condition)

std::string encode_records(const RecordsRequest& request) {
    return json_text(request);
}

std::string encode_records(const RecordsResult& result) {
    return json_text(result);
}

Result<RecordsRequest> parse_records_request(std::string_view text) {
    return parse_members<RecordsRequest>(text);
}

Result<RecordsResult> parse_records_result(std::string_view text) {
    return parse_members<RecordsResult>(text);
}

bool is_in_zone(std::string_view name, const DnsZone& zone) {
    return !zone.provider.empty() && (name == zone.name || name.ends_with("." + zone.name));
}

}  // namespace scrimp::service

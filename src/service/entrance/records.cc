#include "service/entrance/records.h"

#include "service/entrance/zone_json.h"
#include "text/json_writer.h"
#include "text/struct_fields.h"

namespace scrimp::service {

static void visit_fields(StructFields& json, RecordSet& set) {
    json.optional("name", set.name, any_text);
    json.optional("type", set.type, any_text);
    json.optional("values", set.values, any_text);
    json.optional("ttl", set.ttl);
}

static void visit_fields(StructFields& json, RecordChange& change) {
    json.optional("name", change.name, any_text);
    json.optional("type", change.type, any_text);
    json.optional("add", change.add, any_text);
    json.optional("remove", change.remove, any_text);
    json.optional("ttl", change.ttl);
    json.optional("expected", change.expected, any_text);
}

static void visit_fields(StructFields& json, RecordsRequest& request) {
    json.optional("zone", request.zone);
    json.optional("changes", request.changes);
    json.optional("reads", request.reads);
}

static void visit_fields(StructFields& json, RecordsResult& result) {
    json.optional("fate", result.fate);
    json.optional("reason", result.reason, any_text);
    json.optional("retry_seconds", result.retry_seconds);
    json.optional("sets", result.sets);
    json.optional("has_condition", result.has_condition);
}

std::string encode_records(const RecordsRequest& request) {
    return json_text(struct_json(request));
}

std::string encode_records(const RecordsResult& result) {
    return json_text(struct_json(result));
}

Result<RecordsRequest> parse_records_request(std::string_view text) {
    return parse_struct<RecordsRequest>(text);
}

Result<RecordsResult> parse_records_result(std::string_view text) {
    return parse_struct<RecordsResult>(text);
}

bool is_in_zone(std::string_view name, const DnsZone& zone) {
    return !zone.provider.empty() && (name == zone.name || name.ends_with("." + zone.name));
}

}  // namespace scrimp::service

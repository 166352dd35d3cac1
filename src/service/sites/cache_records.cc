#include "service/sites/cache_records.h"

#include <utility>

#include "service/sites/site_records.h"
#include "text/json_fields.h"
#include "text/json_writer.h"
#include "text/struct_fields.h"

namespace scrimp::service {

static void visit_fields(StructFields& json, CachedTarget& target) {
    json.required("member", target.member, any_text);
    json.required("address", target.address, any_text);
    json.required("port", target.port);
}

static void visit_fields(StructFields& json, CacheRecord& record) {
    json.required("epoch", record.epoch);
    json.unless_empty("slot", record.slot);
    json.unless_empty("targets", record.targets);
    json.unless_empty("guarded-paths", record.guarded_paths, any_text);
}

void write_cache_records(Json& object, const CacheRecords& records) {
    constexpr std::size_t bytes_max = std::size_t{1} << 20;
    std::size_t bytes = 0;
    for (const auto& [application, record] : records) {
        Json entry = struct_json(record, {{"application", application_json(application)}});
        bytes += json_text(entry).size();
        if (bytes > bytes_max) break;
        object["caches"].push_back(std::move(entry));
    }
}

CacheRecords read_cache_records(const Json& object) {
    CacheRecords records;
    for (const Json& entry : list_at(object, "caches")) {
        auto application = parse_application(value_at(entry, "application"));
        auto record = read_struct<CacheRecord>(entry);
        if (application && record) records.emplace(*std::move(application), *std::move(record));
    }
    return records;
}

}  // namespace scrimp::service

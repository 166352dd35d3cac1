#include "service/routing/failover_record.h"

#include <utility>

#include "base/strings.h"
#include "service/routing/places.h"
#include "service/routing/site_records.h"
#include "text/json_fields.h"
#include "text/json_writer.h"

namespace scrimp::service {
namespace {

/// Keeps the records small beside the rest of a snapshot, or of a response to a peer.
constexpr std::size_t failover_bytes_max = std::size_t{1} << 20;

}  // namespace

void write_failovers(Json& object, const std::vector<FailoverRecord>& records) {
    std::size_t bytes = 0;
    for (const FailoverRecord& record : records) {
        Json entry = application_json(record.place);
        entry["switches"] = record.switches;
        entry["needs-standby"] = record.needs_standby;
        entry["standby-member"] = printable_message(record.standby_member);
        entry["primary-member"] = printable_message(record.primary_member);
        for (const Application& guard : record.guards) {
            entry["guards"].push_back(application_json(guard));
        }
        bytes += json_text(entry).size();
        if (bytes > failover_bytes_max) break;
        object["failovers"].push_back(std::move(entry));
    }
}

std::vector<FailoverRecord> read_failovers(const Json& object) {
    std::vector<FailoverRecord> records;
    for (const Json& entry : list_at(object, "failovers")) {
        if (records.size() == failover_records_max) break;
        const Result<Application> place = parse_place(entry);
        if (!place) continue;
        FailoverRecord record{.place = place_of(*place),
                              .switches = static_cast<std::uint64_t>(count_at(entry, "switches")),
                              .needs_standby = value_at(entry, "needs-standby") == true,
                              .standby_member = plain_text_at(entry, "standby-member"),
                              .primary_member = plain_text_at(entry, "primary-member")};
        for (const Json& stored : list_at(entry, "guards")) {
            if (auto guard = parse_place(stored)) record.guards.push_back(*std::move(guard));
        }
        records.push_back(std::move(record));
    }
    return records;
}

}  // namespace scrimp::service

// What nodes remember of sites as JSON, for the state directory, other nodes and commands. Each
// record is an application as it is announced, with further keys:
//
//   {"sites":[{"name":"shop",…,"version":1790000000000,"since":1790000000,"members":["b2"],
//              "ended":true,"maintenance":"new disk"}],
//    "rules":[{"name":"shop",…,"allow":["10.0.0.0/8"],"key":"allow","version":1790000000000,
//              "withdrawn":true,"holders":["9f86d081884c b2"],"dependents":["b3"],
//              "dependents-around":["b4"]}],
//    "changes":[{"name":"shop",…,"allow":["10.0.0.0/8"],"key":"allow","machine":"b1","at":179…,
//                "writer":"9f86d081","version":179…,"replaces":[{"writer":"6030","version":1}],
//                "source":"set","complete":true,"earlier":[{"digest":"4413…","by":"set"}]}],
//    "failovers":[{"name":"shop",…,"switches":3,"needs-standby":true,"standby-member":"b2",
//                  "holds":1,"agrees-at":3,"shared":true,
//                  "primary-member":"b1","guards":[{"name":"shop",…,"allow":["10.0.0.0/8"]}]}],
//    "holders":[{"name":"shop",…,"since":1790000000}]}
//
// Version 0.4 lacks and ignores a change's keys from "source" on, and "revoked". All lists are
// untrusted input: malformed records are skipped, and so are those beyond a list's limit.
#pragma once

#include "service/sites/change_recorder.h"
#include "service/sites/failovers.h"
#include "service/sites/ties.h"
#include "text/struct_fields.h"

namespace scrimp::service {

/// Room for remembered_sites_max records without pages. Changes and rules come first.
inline constexpr std::size_t site_records_bytes_max = std::size_t{6} << 20;

// These add their lists to the object, unless they are empty. If records do not fit, the object
// also receives "truncated":true.
void write_site_records(Json& object, const SiteRecords& records);
void write_changes(Json& object, std::span<const OptionChange> changes);
void write_failovers(Json& object, const std::vector<FailoverRecord>& records);
void write_holders(Json& object, const std::vector<SiteHolder>& holders);

/// Leaves out the changes, which Registry::handle_changes() must check. If `unreadable` is not
/// null, it counts the malformed records, whose sites then stay closed or have an unreadable_rule.
[[nodiscard]] SiteRecords read_site_records(const Json& object, std::size_t* unreadable = nullptr);
/// Reads this node's own file in that way, including the changes.
[[nodiscard]] SiteRecords read_stored_site_records(const Json& object, std::size_t& unreadable);
[[nodiscard]] std::vector<OptionChange> read_changes(const Json& object);
[[nodiscard]] std::vector<FailoverRecord> read_failovers(const Json& object);
[[nodiscard]] std::vector<SiteHolder> read_holders(const Json& object);

/// Reads or writes "changes" as a field of a struct.
void visit_changes(StructFields& json, std::vector<OptionChange>& changes);
void visit_fields(StructFields& json, SiteKey& site);
void visit_fields(StructFields& json, FileValue& value);
void visit_fields(StructFields& json, OptionCommand& command);

/// The application as it is announced.
[[nodiscard]] Json application_json(const Application& application);

}  // namespace scrimp::service

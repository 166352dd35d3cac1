// Option changes as JSON, for the state directory, other nodes and commands. Each one is an
// application as it is announced, with further keys:
//
//   {"name":"shop",…,"allow":["10.0.0.0/8"],"key":"allow","machine":"b1","at":1790000000,
//    "writer":"9f86d081","version":1790000000000,"replaces":[{"writer":"60303ae2","version":1}],
//    "source":"set","complete":true,"earlier":[{"digest":"44136fa355b3678a","by":"set"}]}
//
// Version 0.4 lacks and ignores the keys from "source" on, and "revoked".
#pragma once

#include <cstddef>
#include <span>
#include <vector>

#include "service/routing/change_recorder.h"
#include "text/struct_fields.h"

namespace scrimp::service {

/// Adds "changes" to the object, unless there are none.
void write_changes(Json& object, std::span<const OptionChange> changes);
/// Skips malformed changes, and counts them in `skipped` unless that is null.
[[nodiscard]] std::vector<OptionChange> read_changes(const Json& object,
                                                     std::size_t* skipped = nullptr);
/// Reads or writes "changes" as a field of a struct.
void visit_changes(StructFields& json, std::vector<OptionChange>& changes);

void visit_fields(StructFields& json, SiteKey& site);
void visit_fields(StructFields& json, FileValue& value);
void visit_fields(StructFields& json, OptionCommand& command);

}  // namespace scrimp::service

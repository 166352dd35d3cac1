// Writes and reads the member `caches` of a snapshot.
#pragma once

#include "service/sites/site_caches.h"
#include "text/json.h"

namespace scrimp::service {

/// Leaves out the records beyond a megabyte. Their sites begin with an empty cache after a restart.
void write_cache_records(Json& object, const CacheRecords& records);
/// Skips malformed records, with the same effect.
[[nodiscard]] CacheRecords read_cache_records(const Json& object);

}  // namespace scrimp::service

// Encodes an announcement only if its input has changed.
//
// A node announces itself after every event that may affect its applications, and a balancer does
// so twice: to the cluster and to its own registry. Encoding a long list takes milliseconds, and
// comparing it takes microseconds. The cache keeps the two most recent inputs and compares their
// values, so a result is never stale.
#pragma once

#include <cstddef>
#include <vector>

#include "service/application/metadata.h"

namespace scrimp::service {

class MetadataCache {
  public:
    /// Returns the result of encode_metadata(). Failures are not cached.
    [[nodiscard]] Result<EncodedMetadata> encode(Role role, std::vector<Application> applications,
                                                 AnnouncementExtras extras);
    /// How many calls of encode() were not served from the cache.
    [[nodiscard]] std::size_t misses() const { return misses_; }

  private:
    struct Entry {
        Role role;
        std::vector<Application> applications;
        AnnouncementExtras extras;
        EncodedMetadata encoded;
    };

    std::vector<Entry> entries_;  ///< The most recently encoded entry is last.
    std::size_t misses_ = 0;
};

}  // namespace scrimp::service

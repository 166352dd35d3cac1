#include "service/application/metadata_cache.h"

#include <algorithm>
#include <utility>

namespace scrimp::service {
namespace {

/// One announcement is for the cluster, and one for the balancer's own registry.
constexpr std::size_t cached_announcements_max = 2;

/// Names are equal regardless of case, but an announcement contains their exact spelling.
bool is_spelled_alike(const Application& a, const Application& b) {
    return a == b && a.name.text() == b.name.text();
}

}  // namespace

Result<EncodedMetadata> MetadataCache::encode(Role role, std::vector<Application> applications,
                                              AnnouncementExtras extras) {
    for (const Entry& entry : entries_) {
        if (entry.role == role && entry.extras == extras &&
            std::ranges::equal(entry.applications, applications, is_spelled_alike))
            return entry.encoded;
    }
    ++misses_;
    Result<EncodedMetadata> encoded = encode_metadata(role, applications, extras);
    if (!encoded) return encoded;
    if (entries_.size() == cached_announcements_max) entries_.erase(entries_.begin());
    entries_.push_back({role, std::move(applications), std::move(extras), *encoded});
    return encoded;
}

}  // namespace scrimp::service

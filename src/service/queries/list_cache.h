// The lists of applications that an Exchange has learned, and answers from.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>

#include "base/time.h"
#include "service/application/metadata.h"

namespace scrimp::service {

/// A text that an Exchange keeps. Texts that no member announces any more are kept for a while and
/// dropped first when space is needed.
struct CachedList {
    std::shared_ptr<const std::string> text;
    std::string source;
    std::size_t users = 0;    ///< Members that announce the text.
    Instant drop_at = never;  ///< Set while no member announces it.
};

/// Lists by digest, within a bound on their total size.
class ListCache {
  public:
    ListCache(std::size_t bytes_max, Duration unused_keep)
        : bytes_max_(bytes_max), unused_keep_(unused_keep) {}

    /// Null if the text is not kept. The pointer is valid until the next call that changes the
    /// cache.
    [[nodiscard]] const CachedList* find(const ListDigest& digest) const;
    /// Adds a new text, without users. Returns false, and drops nothing, if the texts that have
    /// users leave no room for it.
    [[nodiscard]] bool add(Instant now, const ListDigest& digest,
                           std::shared_ptr<const std::string> text, const std::string& source);
    /// Counts one more, or one fewer, member that announces the text. The text must be kept for
    /// use(); release() ignores an unknown one.
    void use(const ListDigest& digest);
    void release(Instant now, const ListDigest& digest);
    /// Drops texts that have been unused for too long.
    void handle_deadline(Instant now);
    [[nodiscard]] Instant next_deadline() const;

  private:
    void drop_oldest_unused();

    std::size_t bytes_max_;
    Duration unused_keep_;
    std::size_t bytes_ = 0;
    std::size_t used_bytes_ = 0;  ///< Total size of the texts that have users.
    std::map<ListDigest, CachedList> lists_;
    std::set<std::pair<Instant, ListDigest>> unused_;
};

}  // namespace scrimp::service

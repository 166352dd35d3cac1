// Decides which cached copies a route may serve.
//
// The proxy cannot delete copies, so each cached route has an epoch that is part of their keys. A
// new epoch begins when the route's options or domains change, when one of its paths gets a guard,
// and when a healthy target may run another version: it is new, it takes over from a standby or its
// primary, or a target was drained or removed. A crash changes nothing, so the copies outlast an
// outage. If `cache-lifetime` exceeds cache_lifetime_max, a target that returns counts as new.
//
// Cost: none without cached routes, otherwise O(n log n) of the announced applications.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "service/table/routing_table.h"
#include "service/upstreams/upstream_health.h"

namespace scrimp::service {

/// Returns true if the options ask for a cache.
[[nodiscard]] bool wants_cache(const Options& options);
/// Returns true if the application asks for a cache, forwards HTTP, and has no guard.
[[nodiscard]] bool is_cacheable(const Application& application);

/// While a route is failing, a request that has a copy waits at most this long for a response.
inline constexpr std::chrono::seconds cache_failing_timeout{2};

/// A copy is fresh for at most this time, unless it is `immutable` or `cache-lifetime` is longer.
/// A restarted application's new pages therefore appear even if nobody has noticed the restart.
inline constexpr std::chrono::seconds cache_lifetime_max{30};

/// Below half of this size, the proxy deletes the copies of all sites.
inline constexpr std::uint64_t cache_free_megabytes_min = 200;
/// Returns false if the cache must pause. Some file systems do not count inodes.
[[nodiscard]] bool leaves_room_for_copies(std::uint64_t free_bytes,
                                          std::optional<std::uint64_t> free_inodes);

[[nodiscard]] bool has_caches(const RoutingTable& table);
[[nodiscard]] std::set<std::uint64_t> epochs_of(const RoutingTable& table);
/// Returns the table as the proxy serves it. Each offline site is a route to a port without a
/// server.
[[nodiscard]] RoutingTable with_offline_routes(RoutingTable table);

/// Limits a slot that is read from a file, because the proxy has a zone for each lower slot too.
inline constexpr std::uint32_t cache_slot_max = 65'535;

struct CachedTarget {
    std::string member{};
    std::string address{};  ///< An IP address, or the path of a socket.
    std::uint16_t port = 0;
    friend auto operator<=>(const CachedTarget&, const CachedTarget&) = default;
};

struct CacheRecord {
    std::uint64_t epoch = 0;
    std::optional<std::uint32_t> slot{};    ///< See RouteCache::slot. Records of 0.5.0 have none.
    std::set<CachedTarget> targets{};       ///< Those whose responses this epoch may contain.
    std::set<std::string> guarded_paths{};  ///< Of the application's other routes.
    bool is_down = false;  ///< The route is failing or offline. This member is not stored.
    friend bool operator==(const CacheRecord&, const CacheRecord&) = default;
};

/// The key is the route's application, without anything that describes a single backend.
using CacheRecords = std::map<Application, CacheRecord>;

/// Returns an epoch that no program can guess, from a random number of up to 52 bits.
[[nodiscard]] std::uint64_t random_epoch(std::uint64_t random);

/// One application of one backend.
struct CacheCandidate {
    const Application* application;
    const std::string* member;
    Endpoint endpoint;
    TargetHealth health;
};

class SiteCaches {
  public:
    struct Present {
        std::function<bool(const std::string& member)> is_member;
        /// Whether a guard is remembered for one of the application's sites.
        std::function<bool(const Application&)> is_guarded;
        /// Whether all backends of the application have left the cluster, and it is still public.
        std::function<bool(const Application&)> is_away;
    };

    void restore(CacheRecords records);
    /// Makes later epochs follow a random number of up to 52 bits. Call it in every run: an epoch
    /// must never be used twice, and the proxy trusts a local request that names one.
    void seed(std::uint64_t random);
    /// Sets Route::cache. `table.offline` must contain the routes whose backends are announced but
    /// unusable. It receives the routes that serve copies in their place.
    void update(RoutingTable& table, std::vector<CacheCandidate> targets, const Present& present);
    /// The cluster has declared the member dead, so its applications may restart.
    void handle_failed(const std::string& member);
    /// Ends the epochs of the routes that `is_meant` selects, and returns their number.
    std::size_t purge(const std::function<bool(const Application&)>& is_meant);

    [[nodiscard]] const CacheRecords& records() const { return records_; }
    [[nodiscard]] std::uint64_t revision() const { return revision_; }

  private:
    void follow_route(Route& route, const RoutingTable& table,
                      std::span<const CacheCandidate> targets, const Present& present,
                      CacheRecord& record);

    CacheRecords records_;
    std::uint64_t latest_epoch_ = 0;
    std::uint64_t revision_ = 0;
};

}  // namespace scrimp::service

// What a node remembers of the cluster across its own restart, as JSON:
//
//   {"version":1,"members":[{"name":"b1","address":"10.0.0.2","port":9999,"role":"backend",
//    "metadata":"1f8b…"}],"lists":["[{\"name\":\"shop\",…}]"],
//    "closed":[{"name":"admin",…,"paths":["/admin"]}],"sites":[…],"rules":[…],
//    "at":1790000000,"cluster":"9f86d081…"}
//
// A balancer routes by it until the cluster reports (Registry::restore); every node rejoins through
// it (seed::KeeperConfig::remembered). `xxd -r -p | zcat` decodes the metadata. `lists` has the
// lists that do not fit into metadata, each once. A member's list is found by the digest in its
// metadata, so an altered list is ignored. `closed` has the closed places (places.h);
// site_records.h describes `sites` and `rules`. `at` and `cluster` are those of SnapshotStamp. A
// disk error or an editor may have changed the text, so it is parsed like untrusted input: with
// limits, and without the members that are malformed.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/bytes.h"
#include "base/endpoint.h"
#include "base/result.h"
#include "service/application/metadata.h"
#include "service/application/options_json.h"
#include "service/sites/change_recorder.h"
#include "service/sites/failovers.h"
#include "service/sites/login_findings.h"
#include "service/sites/lost_guards.h"
#include "service/sites/site_caches.h"
#include "service/sites/site_memory.h"
#include "service/table/routing_table.h"
#include "service/upstreams/trusted_targets.h"
#include "text/json.h"

namespace scrimp::service {

/// Shared by all members that announce the same list.
using ListText = std::shared_ptr<const std::string>;

struct SnapshotMember {
    std::string member_name;
    Endpoint endpoint;
    Bytes metadata;
    /// The list with the digest in the metadata; null if there is none or it is not known. Members
    /// with equal lists share it.
    ListText list_text{};
    /// Names of the member's applications without a route, for example after a tie of claims. After
    /// the restart, the applications that had routes keep them. `waits_whole` stands for all.
    std::vector<std::string> waiting{};
};

inline constexpr std::string_view waits_whole = "*";
/// If more applications wait, all of the member's count as waiting. A member with so many
/// conflicting claims need not be treated with care.
inline constexpr std::size_t waiting_max = 4;

/// What a node remembers beside the members. A backend has only changes and file values.
struct RoutingMemory {
    std::vector<Application> closed{};  ///< RoutingTable::closed.
    SiteRecords records{};
    bool is_incomplete = false;  ///< Stored sites or rules could not be read.
    std::vector<FailoverRecord> failovers{};
    std::vector<FileValue> file_values{};  ///< See ChangeRecorder::values().
    bool lacks_changes = false;  ///< Stored changes could not be read, or there is no file.
    std::optional<LostGuards> lost_guards{};
    CacheRecords caches{};
    /// Missing on a backend, and in the snapshot of a version that did not close such sites.
    std::optional<LoginFindings> logins{};
    TargetRecords targets{};
};

/// Both are empty in a snapshot of an earlier version.
struct SnapshotStamp {
    std::int64_t at = 0;    ///< When it was written, in Unix seconds.
    std::string cluster{};  ///< Fingerprints of the settings that say which cluster the node joins.
};

using ListTexts = std::map<ListDigest, ListText>;

/// The lists of all members by digest. The digests are computed from the texts, so they are right.
[[nodiscard]] ListTexts lists_of(const std::vector<SnapshotMember>& members);

/// More members than a balancer has backends in practice. They take 5 MB at some 1.2 kB each.
/// Members beyond the limit are not remembered; balancers are kept first.
inline constexpr std::size_t remembered_max = 4096;
/// Seven times the lists of 50 backends with a hundred applications each, yet small enough to be
/// written with every change. Lists beyond the limit are requested again after a restart.
inline constexpr std::size_t remembered_lists_bytes_max = std::size_t{4} << 20;
/// Small beside the members.
inline constexpr std::size_t remembered_closed_max = 6000;
inline constexpr std::size_t remembered_closed_bytes_max = std::size_t{1} << 20;
/// Room for all members and records, and for lists in which every character is escaped.
inline constexpr std::size_t memory_bytes_max = std::size_t{24} << 20;
/// Far above what is written, so that no single record can make the file unreadable.
inline constexpr JsonLimits snapshot_limits{
    .bytes_max = memory_bytes_max, .depth_max = 256, .values_max = std::size_t{4} << 20};

/// Deterministic: balancers first, then sorted by name. Skips members whose name is empty, not
/// printable ASCII or longer than 255 bytes, and those with more than 512 bytes of metadata; gossip
/// brings them back. Also skips lists that are not printable ASCII, which only other programs
/// produce.
[[nodiscard]] std::string render_snapshot(const std::vector<SnapshotMember>& members,
                                          const RoutingMemory& routing = {});
/// Adds the stamp to what render_snapshot() returned.
[[nodiscard]] std::string stamped(std::string snapshot, const SnapshotStamp& stamp);

/// Fails if the text as a whole is malformed. Skips malformed records, and adds their number to
/// `unreadable`. The other parts go to `routing` and `stamp`. These three may be null.
[[nodiscard]] Result<std::vector<SnapshotMember>> parse_snapshot(std::string_view text,
                                                                 RoutingMemory* routing = nullptr,
                                                                 SnapshotStamp* stamp = nullptr,
                                                                 std::size_t* unreadable = nullptr);

/// Adds the guards and the closed sites of the table that the proxy served last, as records that
/// replace no other. `now` is in Unix seconds.
void complete_from(const RoutingTable& served, std::int64_t now, RoutingMemory& routing);

/// The role in the metadata; Unknown if there is none.
[[nodiscard]] Role role_of(ByteView metadata);

/// For a table that is shown to others, for example for support.
[[nodiscard]] RoutingTable without_secrets(RoutingTable table);

}  // namespace scrimp::service

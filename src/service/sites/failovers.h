// Decides whether an application's requests go to its primaries (the regular backends) or to its
// standbys. The two groups never share requests, so the decision covers all domains and paths of an
// application name on a listen port.
//
//   primaries ─► standbys: a standby is healthy, and no primary is healthy or expected back soon
//   standbys ─► primaries: a primary has been healthy for `failback_delay`; at once if the standbys
//                          fail, or when a drain or maintenance of the primary ends
//
// Unless the data is shared, a failback would hide what was written to the standbys. It therefore
// needs proof from every balancer that nothing was written, or the operator's command.
//
// Balancers exchange their records (site_records.h). All of them use the standbys while any of
// them needs to or may have written to them, and all fail back together.
//
// Cost: one pass over the backends for each table; O(log n) for each backend if there are standbys.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "base/result.h"
#include "base/time.h"
#include "service/upstreams/upstream_history.h"

namespace scrimp::service {

/// A primary that is missing or unreachable is replaced only by a standby that has been healthy for
/// this long. After a restart or a network failure, a balancer may hear from the standby first.
inline constexpr Duration standby_settle = std::chrono::seconds{10};
/// The time in which news of a member usually arrives. A balancer that has just learned of a
/// standby, or of a peer's need for it, waits this long for news that contradicts it.
inline constexpr Duration failover_news_delay = std::chrono::seconds{2};
/// How long the standby waits for a primary that is starting.
inline constexpr Duration primary_start_longest = std::chrono::seconds{30};

/// A failback that is due but unproven for this long is reported as waiting for the operator.
inline constexpr Duration failback_overdue = std::chrono::seconds{15};

/// What this balancer knows about its proxy's use of the standbys.
struct StandbyCheck {
    /// The proxy has reported every write that began after this time; `never` if it reports none.
    Instant complete_since = never;
    /// The standbys without a running request. The proxy reports a request only when it ends.
    std::set<Endpoint> idle{};
};

/// What the state of one backend means for a failover.
enum class Prospect : std::uint8_t {
    Healthy,
    Restarting,  ///< Its node is stopping, but the application keeps running.
    Starting,    ///< Its first health checks are running.
    Undecided,   ///< It is being deployed, or this balancer does not know its health.
    Withdrawn,   ///< An operator has drained it or put it into maintenance.
    Failed,      ///< It announces that its health check fails.
    Lost,        ///< This balancer cannot use it, whatever it announces.
};

/// `is_confirmed`: the condition is not only remembered from before a restart. `heeds_outliers` is
/// RotationConfig::ejects_outliers.
[[nodiscard]] Prospect prospect_of(const Condition& announced, const Observation& seen,
                                   bool is_confirmed, bool heeds_outliers);

/// The limit on records that are written, read, or kept without any backend.
inline constexpr std::size_t failover_records_max = 2 * applications_max;

struct FailoverRecord {
    Application place;  ///< Where the standby announces the application, as place_of() returns it.
    /// Counts the switches in both directions, so it is odd while the standby serves. Balancers
    /// adopt the highest count.
    std::uint64_t switches = 0;
    /// This balancer finds a healthy standby and no healthy primary.
    bool needs_standby = false;
    std::string standby_member{};
    std::string primary_member{};  ///< A backend that has announced `guards`.
    /// The guarded places of the primaries, as they were last announced.
    std::vector<Application> guards{};
    /// Odd while the standbys may have data that the primaries lack. Balancers adopt the highest
    /// count.
    std::uint64_t holds = 0;
    /// The value of `switches` for which this balancer agrees to an automatic failback, or 0.
    std::uint64_t agrees_at = 0;
    bool is_shared = false;  ///< A backend has `shared-data`, or the standbys cannot store data.

    [[nodiscard]] bool is_on_standby() const { return switches % 2 == 1; }
    /// Only the operator can fail back.
    [[nodiscard]] bool is_held() const { return holds % 2 == 1 && !is_shared; }
    friend bool operator==(const FailoverRecord&, const FailoverRecord&) = default;
};

class Failovers {
  public:
    /// One application of one backend. The pointers must be valid during update().
    struct Candidate {
        const Application* application;
        const std::string* member;
        Prospect prospect;
        bool is_damped = false;
        bool is_device = false;  ///< It runs on another machine, whose ports are not probed.
        Endpoint endpoint{};
        /// Its announced options, while the changes that explain them are not fetched.
        const Options* unmerged = nullptr;
    };
    /// Returns since when the member has been in the cluster, or nothing if it is not a member.
    using MemberSince = std::function<std::optional<Instant>(const std::string& member)>;

    /// Takes the records() of the previous run.
    void restore(Instant now, const std::vector<FailoverRecord>& records);
    /// Replaces what the balancer has reported before. Returns whether that is a change.
    bool handle_peer(Instant now, const std::string& balancer,
                     const std::vector<FailoverRecord>& records);
    /// Call before each table is built, with all backends that can be routed.
    void update(Instant now, std::span<const Candidate> candidates, Duration failback_delay,
                const MemberSince& member_since);
    /// Takes a request that may have changed the instance's data. Like handle_check(), it returns
    /// whether update() is due.
    bool handle_write(const InstanceKey& instance);
    /// Call every second while unproven_standbys() is not empty.
    bool handle_check(Instant now, const StandbyCheck& check);
    /// The operator's command for the applications for which `matches` is true. Returns their
    /// number. Fails without a change if the primaries of one cannot take over.
    Result<std::size_t> fail_back(const std::function<bool(const FailoverRecord&)>& matches);
    /// Forgets the missing standbys, and the guards of missing primaries, of the applications for
    /// which `matches` is true. Returns whether there were any.
    bool release(const std::function<bool(const FailoverRecord&)>& matches);
    /// Stops reporting the member as a missing standby.
    void forget_standby(const std::string& member);

    [[nodiscard]] bool empty() const { return entries_.empty(); }
    /// Whether the application has or had a standby.
    [[nodiscard]] bool covers(const Application& site) const { return find(site) != nullptr; }
    /// Applies the decision to one backend of the application.
    void adjust(const Application& application, Fitness& fitness) const;
    /// Adds the backend's role to its status, and why it gets no requests.
    void describe(UpstreamStatus& status) const;
    /// The records of applications whose primaries are all gone. Their guards still apply.
    [[nodiscard]] std::vector<const FailoverRecord*> without_primary() const;
    [[nodiscard]] std::vector<FailoverRecord> records() const;
    /// Returns the standbys in use whose automatic failback depends on handle_check().
    [[nodiscard]] std::set<Endpoint> unproven_standbys() const;
    /// Grows with each change that peers should learn of.
    [[nodiscard]] std::uint64_t revision() const { return revision_; }
    /// When update() may decide differently although nothing else has changed.
    [[nodiscard]] Instant next_change() const { return next_change_; }
    /// Call before update() with the members whose applications are not all known yet.
    void set_incomplete(std::set<std::string> members) { incomplete_ = std::move(members); }

  private:
    using Key = std::pair<Name, std::uint16_t>;
    struct Group;
    struct Entry {
        FailoverRecord record;
        Instant created_at;
        Instant standby_seen_at;
        // Each of these three is `never` while the condition does not hold.
        Instant primary_healthy_since = never;
        Instant primary_starting_since = never;
        Instant standby_healthy_since = never;
        Instant standby_unknown_since = never;
        /// Until then, a primary on a device is expected back after a restart of its node.
        Instant device_expected_until = Instant::min();
        Instant failback_at = never;
        Instant failback_due_since = never;
        Instant switched_at{};
        Instant idle_until = Instant::min();  ///< When the latest StandbyCheck::idle expires.
        std::set<Endpoint> primary_endpoints{};
        std::set<Endpoint> standby_endpoints{};  ///< As they were last announced.
        std::string needed_by{};                 ///< Another balancer that needs the standby.
        bool is_planned = false;  ///< An operator has taken the primary out of service.
        bool has_primary = false;
        bool has_standby = false;
        bool has_healthy_backend = false;  ///< In the group that gets the requests.
        bool can_use_primary = false;
        bool is_overdue = false;  ///< See failback_overdue.
        /// Nothing has been written since an automatic failback. A write that still reaches a
        /// standby, while the proxy reloads, undoes that failback.
        bool may_return = false;

        void hold() { record.holds |= 1U; }
        /// Switches to the primaries on the operator's word, and overrides the peers' holds.
        void give_up_standby();
    };
    struct PeerReport {
        std::uint64_t switches = 0;
        Instant needs_since = never;
        std::uint64_t holds = 0;
        std::uint64_t agrees_at = 0;
        std::string standby_member{};
        friend bool operator==(const PeerReport&, const PeerReport&) = default;
    };

    [[nodiscard]] static Key key_of(const Application& site) {
        return {site.name, site.listen_port};
    }
    [[nodiscard]] const Entry* find(const Application& application) const;
    /// Returns whether `since + wait` has come. If not, schedules next_change() for that time.
    bool has_passed(Instant now, Instant since, Duration wait);
    void observe(Instant now, Entry& entry, const Group& primaries, const Group& standbys);
    static void observe_data(Entry& entry, const Group& primaries, const Group& standbys);
    [[nodiscard]] bool needs_standby(Instant now, const Entry& entry, const Group& primaries);
    void merge_holds(Entry& entry, const Group& primaries, const Group& standbys,
                     const MemberSince& member_since) const;
    void follow_peers(Instant now, Entry& entry, Duration failback_delay,
                      const MemberSince& member_since);
    [[nodiscard]] bool is_failback_due(Instant now, Entry& entry, const Group& primaries,
                                       const Group& standbys, Duration failback_delay);
    [[nodiscard]] bool fails_back(Instant now, Entry& entry, const Group& primaries,
                                  const Group& standbys, Duration failback_delay);
    void decide(Instant now, Entry& entry, const Group& primaries, const Group& standbys,
                Duration failback_delay);
    void prune(Instant now, const MemberSince& member_since);

    std::map<Key, Entry> entries_;
    std::set<std::string> incomplete_;
    std::map<std::string, std::map<Key, PeerReport>> peers_;
    std::uint64_t revision_ = 0;
    Instant next_change_ = never;
};

}  // namespace scrimp::service

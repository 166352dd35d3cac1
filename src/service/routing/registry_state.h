// The state of a Registry. registry.cc keeps it up to date with the cluster; registry_table.cc
// builds the routing table from it, and from what is remembered of sites.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "service/application/announced_backend.h"
#include "service/routing/registry.h"
#include "service/routing/route_builder.h"
#include "service/sites/failovers.h"
#include "service/table/guard_record.h"
#include "service/table/login_services.h"
#include "service/upstreams/overload.h"

namespace scrimp::service {

/// What one table is built from, beside the announcements.
struct TableBuild {
    RouteBuilder builder;
    RefusalList refusals{};
    /// These two own what the builder refers to, and no announcement has.
    std::deque<Application> applications{};
    std::deque<std::string> names{};
    std::set<std::string> used_rules{};
    std::vector<Failovers::Candidate> candidates{};
    std::vector<CacheCandidate> targets{};
};

/// The parsed form of a list. It is reused for as long as someone, such as an Exchange, holds the
/// text, so a repeated announcement is not parsed again.
struct Reading {
    std::weak_ptr<const std::string> text;
    ListPointer list;
};

struct MemberChanges {
    std::optional<std::string> fetched_digest{};
    std::vector<OptionChange> unaccepted{};
    std::set<SiteKey> unstored{};  ///< The sites whose guards in `unaccepted` lack only room.
    std::vector<SupersededOption> superseded{};
};

struct Registry::State {
    std::vector<std::uint16_t> reserved_ports;
    std::string own_name;  ///< Of this balancer, if it serves applications, too.
    RoutingPolicy policy;
    std::vector<ForeignSite> foreign;  ///< Sorted.
    Admission admission{AdmissionConfig{}};
    std::int64_t unix_seconds = 0;  ///< The wall clock at `clock_at`.
    Instant clock_at{};
    UpstreamHistory history{RotationConfig{}};
    MaintenanceList maintenance;
    /// Shared with the copies of simulate(), which only read it.
    std::shared_ptr<AddressClaims> shared_addresses = std::make_shared<AddressClaims>();
    AddressClaims& addresses = *shared_addresses;
    bool is_simulated = false;  ///< Every application counts as healthy.
    std::map<ListDigest, Reading> readings;
    std::map<std::string, AnnouncedBackend> backends;  ///< By the unescaped member name.
    SiteMemory sites;
    std::map<std::string, MemberChanges> member_changes;
    Instant changes_awaited_until = Instant::min();  ///< The next table waits until this time.
    /// Set by expect_changes(). A library user that never fetches changes must not await them.
    bool exchanges_changes = false;
    std::uint64_t policy_revision = 0;
    Ties ties;
    SlowUpstreams slow;
    Failovers failovers;
    SiteCaches caches;
    VisitFindings visit_findings;
    TrustedTargets targets;
    bool verifies_targets = false;
    LoginFindings logins;
    std::vector<SiteRecord> vacant;
    std::map<std::string, std::int64_t> forgotten;
    std::int64_t remembered_at = 0;  ///< When members that are not confirmed were last known.
    bool is_restored = false;
    std::optional<LostGuards> lost_guards;
    RoutingTable served_before_loss;
    std::vector<std::string> weakened_sites;
    std::vector<std::string> unused_rules;
    std::map<std::string, SiteKey> missing_logins;
    /// Shared with the rollout and with simulations. Call own_table() to edit it in place.
    std::shared_ptr<RoutingTable> table = std::make_shared<RoutingTable>();
    std::vector<Refusal> refusals;  ///< Sorted.
    std::deque<Refusal> unreported;
    std::deque<MissingBackend> unheard;
    bool table_changed = false;
    bool waits = false;  ///< For the first event of the cluster after restore().
    Instant grace_ends = never;
    Instant rebuild_at = never;
    Instant shifts_at = never;  ///< Next step of a slow start, or end of a damping or permit.
    Instant may_rebuild_at = Instant::min();
    std::optional<Instant> begun_at;  ///< The first event of the cluster.
    Instant latest = Instant::min();

    [[nodiscard]] bool any_unconfirmed() const;
    /// Takes a member's announcement. Returns whether the table or the refusals may change.
    bool fold(const swim::Profile& profile);
    void note_changes(const std::string& name, const Announcement& before,
                      const Announcement& after);
    /// Removes a member that is gone. Returns whether the table or the refusals may change.
    bool drop(const std::string& name, swim::Change change);
    [[nodiscard]] std::int64_t unix_now() const;
    [[nodiscard]] AdmissionDecision admission_of(const std::string& name,
                                                 const AnnouncedBackend& backend);
    /// Whether the member lives, and admission and permits allow it the application.
    [[nodiscard]] bool may_announce(const std::string& name, const Application& application);
    /// The application as the operator's rules change it; empty if they do not.
    [[nodiscard]] std::vector<Application> with_rules(const std::string& name,
                                                      const Application& application,
                                                      std::set<std::string>* used = nullptr) const;
    /// Likewise, but always at least one, which lives as long as `build`.
    [[nodiscard]] std::vector<const Application*> parts_of(const std::string& name,
                                                           const Application& application,
                                                           TableBuild& build) const;
    /// Remembers the sites that the member had, unless their application is in `after`.
    void remember_sites(const std::string& name, const AnnouncedBackend& before,
                        const std::vector<Application>& after);
    [[nodiscard]] SiteMemory::Present present();
    void collect(const std::string& name, const AnnouncedBackend& backend, TableBuild& build);
    void collect_application(const std::string& name, const AnnouncedBackend& backend,
                             const Application& application,
                             const std::optional<RefusalCause>& refused, TableBuild& build);
    /// Returns true if the upstream stays in rotation although its checks time out.
    [[nodiscard]] bool keeps_as_slow(const std::string& name, const Application& application,
                                     const Endpoint& endpoint);
    void collect_remembered(TableBuild& build);
    void find_unused_rules(const std::set<std::string>& used);

    // registry_changes.cc
    [[nodiscard]] bool awaits_changes_of(const std::string& name) const;
    /// Delays the next table if the member announces changes that are not fetched yet.
    void await_changes(const std::string& name);
    [[nodiscard]] bool is_trusted_relay(const std::string& balancer, const Application& site);
    /// Returns true if any change was new.
    bool accept_changes();
    void change_announcements();
    void close_unfetched(RoutingTable& next, TableBuild& build,
                         std::span<const SiteMemory::Announced> announced);

    // registry_caches.cc
    /// `announced` is the condition before the balancer's own findings.
    [[nodiscard]] TargetHealth cache_health(const Application& application,
                                            const Endpoint& endpoint, const Condition& announced,
                                            const Observation& seen) const;
    void settle_caches(RoutingTable& next, TableBuild& build);
    /// Whether all of the application's sites have lost their backends, and not to a maintenance.
    [[nodiscard]] bool is_vacant(const Application& application) const;
    /// Whether a vacant application can still be cached after the latest rules and option changes.
    [[nodiscard]] bool stays_public(const RoutingTable& next, const Application& application) const;

    // registry_failovers.cc
    /// Decides between primaries and standbys, once `build` has all backends.
    void settle_failovers(TableBuild& build);

    // registry_targets.cc
    void settle_targets(RoutingTable& next, const TableBuild& build);

    // registry_logins.cc
    /// Marks all known logins as LoginFinding::Exempt.
    void exempt_logins();
    void settle_logins(RoutingTable& next, TableBuild& build,
                       std::span<const SiteMemory::Announced> announced);
    /// See choose_login_backends(). `site` has `forward-auth`.
    [[nodiscard]] Result<LoginBackends> login_backends(const RoutingTable& next,
                                                       const Application& site);

    /// Parses the list with this digest once for all members that announce it.
    ListPointer read_list(const ListDigest& digest, const ListText& text);
    /// Returns whether the list is now in force.
    bool take_list(AnnouncedBackend& backend, const ListText& text, const std::string& source);
    void schedule_rebuild(Instant now);
    [[nodiscard]] Instant next_rebuild() const;
    /// Schedules a rebuild for the end of a permit. Because the wall clock may jump, it also
    /// schedules one every minute before and after.
    void await_end(const AdmissionDecision& gate);
    /// All backends are only remembered from now on.
    void await_cluster(Instant now);
    void rebuild();
    [[nodiscard]] RoutingTable& own_table();
    /// Puts the applications that had routes in the previous run into the first table, so that they
    /// keep their claims.
    void seat_holders(const std::vector<SnapshotMember>& remembered);
    void report(std::vector<Refusal> now_refused);
};

}  // namespace scrimp::service

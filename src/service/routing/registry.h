// Makes the routing table from what members announce.
//
// Backends that announce a domain on a listen port under the same application name serve it
// together, each on its own port. So while a domain is added host by host, the old domains are
// served by all, and the new one by those that announce it.
//
// A (listen port, domain) belongs to one application name: the one with the most backends, then the
// one that had it before (ties.h), then the first in sort order. The others wait with a reason in
// refusals(), and take over once the holder is gone. So a single faulty or hostile member takes
// nothing away. Applications that all set `paths` can share a domain; one without `paths` needs it
// whole.
//
// Cost: O(log members) an event. The next deadline rebuilds the table for all events since, at most
// once a pause, in O(n log n) of the announced applications: some 6 ms for 5,000. Members
// with equal lists share one parsed copy, kept for as long as the caller holds the text.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <variant>
#include <vector>

#include "base/endpoint.h"
#include "base/machine.h"
#include "service/admission/admission.h"
#include "service/application/metadata.h"
#include "service/members/address_claims.h"
#include "service/members/backend_view.h"
#include "service/members/foreign_site.h"
#include "service/members/policy.h"
#include "service/members/refusal.h"
#include "service/sites/changed_applications.h"
#include "service/sites/site_memory.h"
#include "service/sites/snapshot.h"
#include "service/sites/ties.h"
#include "service/table/routing_table.h"
#include "service/upstreams/upstream_history.h"
#include "swim/types.h"

namespace scrimp::service {

struct TableChanged {};
/// The cluster has not reported this remembered backend within confirmation_grace. The caller
/// checks the death like any other. The backend stays routed until handle_event() gets the event.
struct MissingBackend {
    swim::MemberEvent death;
};
using RegistryAction = std::variant<TableChanged, Refusal, MissingBackend, AskName>;

/// How long a remembered backend may stay unconfirmed; it begins anew at the first event of the
/// cluster. A backend that misses its balancer can try to rejoin several times within it.
inline constexpr Duration confirmation_grace = std::chrono::seconds{10};

/// The shortest time between two tables grows with the announced applications, up to the longest.
/// It limits a flood of forged announcements to about a tenth of the CPU time. After a pause, the
/// first change is due at once.
inline constexpr Duration rebuild_pause_least = std::chrono::milliseconds{10};
inline constexpr Duration rebuild_pause_each = std::chrono::microseconds{10};
inline constexpr Duration rebuild_pause = std::chrono::milliseconds{50};

/// A member that joins later than this after the first event of the cluster is new and gets a slow
/// start. Those that join earlier count as running before this balancer.
inline constexpr Duration own_start = std::chrono::seconds{30};

class Registry {
  public:
    /// The balancer itself listens on `reserved_ports`, so applications on these ports are refused.
    explicit Registry(std::vector<std::uint16_t> reserved_ports = {}, RoutingPolicy policy = {},
                      RotationConfig rotation = {});
    ~Registry();

    /// Call before any event. Entries that cannot be read are skipped. `routing` is what memory()
    /// returned before the restart, at the Unix time `known_at`.
    void restore(Instant now, const std::vector<SnapshotMember>& backends,
                 const RoutingMemory& routing = {}, std::int64_t known_at = 0);
    /// Sets `waiting` of each backend to its applications without a route, for restore() after a
    /// restart.
    void note_waiting(std::vector<SnapshotMember>& backends) const;
    /// The balancer with this name serves applications, too. Admission does not apply to them. Call
    /// before restore().
    void set_own_name(const std::string& name);
    /// No application gets these domains. Returns whether they have changed; table() has followed.
    bool set_foreign_sites(Instant now, std::vector<ForeignSite> sites);
    /// Null if applications may have the domain on this port.
    [[nodiscard]] const ForeignSite* foreign_site(const Domain& domain, std::uint16_t port) const;
    /// Takes what this balancer announces itself.
    void handle_own(Instant now, const swim::Profile& own);
    /// Takes events of other members. table() and refusals() change at the next deadline.
    void handle_event(Instant now, const swim::MemberEvent& event);
    /// Takes the text of a list that the member announces. The caller has verified its digest;
    /// `source` is where it comes from. Returns the number of applications in it. Returns nullopt
    /// if the list is faulty (refusals() has the reason), already in force, or not announced by the
    /// member.
    std::optional<std::size_t> handle_list(Instant now, const std::string& member_name,
                                           const ListDigest& digest, const ListText& text,
                                           const std::string& source);
    void set_policy(Instant now, RoutingPolicy policy);
    /// Until this is called, every member may announce everything.
    void set_admission(Instant now, AdmissionConfig admission);
    /// Call again when the addresses of this machine change.
    void set_host(Instant now, OwnHost host);
    /// The result of AskName, as AddressClaims::handle_answer() takes it.
    void handle_name_answered(Instant now, const std::string& member_name, const Endpoint& endpoint,
                              std::optional<bool> is_there, bool is_probed = false);
    /// Sets the wall clock, by which permits and remembered sites end. It may jump. Call before
    /// restore() and handle_deadline().
    void handle_clock(Instant now, std::int64_t unix_seconds);
    void set_rotation(Instant now, const RotationConfig& rotation);
    /// Replaces the list of members and applications that this balancer's operator keeps out of
    /// service. An application that comes back gets a slow start.
    void set_maintenance(Instant now, MaintenanceList maintenance);
    /// The balancer found that the member does not answer at `endpoint`. The upstream gets no more
    /// traffic, unless `stays` gives a reason why it does. If `reason` is empty, the upstream
    /// answers and only `stays` is shown. This holds until handle_available(), or until the member
    /// is gone or has another address.
    void handle_unavailable(Instant now, const std::string& member_name, const Endpoint& endpoint,
                            std::string_view reason, std::string_view stays = {});
    void handle_available(Instant now, const std::string& member_name, const Endpoint& endpoint);
    void set_outliers(Instant now, const OutlierFindings& findings);
    /// See SlowUpstreams::handle_response(). Returns true if next_deadline() has changed.
    bool handle_response(Instant now, const InstanceKey& instance, bool is_sparse);
    /// Forgets the sites and rules of an application or a domain (is_called()) that no living
    /// backend announces. Also reopens places whose claim lost. Returns whether there was any.
    bool release(Instant now, std::string_view subject);
    /// See SiteCaches::seed(). Call before restore().
    void seed_caches(std::uint64_t random);
    void set_visit_findings(Instant now, VisitFindings findings);
    /// Empties the caches that have none of these epochs.
    void keep_caches(Instant now, const std::set<std::uint64_t>& epochs);
    /// Makes the cached copies of `subject` (is_called()) unreachable, as far as `member` may
    /// announce its sites. An empty name is this balancer's. Returns the number of emptied routes.
    std::size_t purge(Instant now, std::string_view subject, const std::string& member);
    /// Ends the protection of lost_guards.h, so the announced guards apply again.
    void accept_lost_guards(Instant now);
    /// Takes the machines that an operator has removed with `force-leave`, each with a Unix time.
    /// Their sites without a guard end, unless they were announced after that time. If the cluster
    /// has not reported such a machine since the restart, MissingBackend follows at once.
    void set_forgotten(Instant now, std::map<std::string, std::int64_t> members);
    /// Whether the backend with this escaped name is only remembered from before the restart.
    [[nodiscard]] bool is_unconfirmed(const std::string& shown_name) const;
    /// Whether `force-leave` applies to a member that died at `died_at`. It does if the member died
    /// by its time in set_forgotten(), or if the cluster has not reported it since the restart.
    [[nodiscard]] bool is_forgotten(const std::string& member_name, Instant died_at) const;
    /// Takes the records that another balancer has answered with, as far as it may announce their
    /// sites itself. Returns the applications of the others.
    std::vector<Application> handle_records(Instant now, const std::string& balancer,
                                            SiteRecords records);
    /// Takes the option changes that were fetched after the member announced `digest`. Those that
    /// it may not make are checked again for each table.
    void handle_changes(Instant now, const std::string& member, const std::string& digest,
                        std::vector<OptionChange> changes);
    void handle_own_changes(Instant now, std::span<const OptionChange> changes);
    /// Promises a call of handle_changes() for each digest that a member announces. From then on,
    /// a member's sites are not routed before its changes have arrived.
    void expect_changes();
    /// Turns on TrustedTargets, and promises to run the checks of poll_certificate_check(). Call
    /// before restore().
    void verify_targets();
    /// These two call TrustedTargets::poll_check() and TrustedTargets::handle_results().
    [[nodiscard]] std::optional<CertificateCheck> poll_certificate_check(Instant now);
    void handle_certificates(Instant now, const TargetName& subject,
                             const CertificateResults& results);
    /// Closes or reopens one of login_sites(), after its service has allowed or rejected an
    /// anonymous request.
    void handle_login_check(Instant now, const Application& site, bool is_allowed);
    /// Takes another balancer's holders(), like its records.
    void handle_holders(Instant now, const std::string& balancer, std::vector<SiteHolder> holders);
    /// Likewise its records of applications with a standby.
    void handle_failovers(Instant now, const std::string& balancer,
                          std::vector<FailoverRecord> records);
    /// These three call the functions of Failovers. The first returns true if next_deadline() has
    /// changed.
    bool handle_write(Instant now, const InstanceKey& instance);
    void handle_standby_check(Instant now, const StandbyCheck& check);
    [[nodiscard]] std::set<Endpoint> unproven_standbys() const;
    /// Returns `subject` (is_called()) to its primaries, and the number of its applications with a
    /// standby. `member` must be allowed to announce them; an empty name is this balancer's.
    Result<std::size_t> fail_back(Instant now, std::string_view subject, const std::string& member);
    /// Whether `balancer` may announce all that the maintenance takes out of service.
    [[nodiscard]] bool may_take_out(const std::string& balancer, const MaintenanceTarget& target);
    /// Our own node leaves the cluster and rejoins. All members count as remembered, as after
    /// restore(), until the cluster reports them again.
    void handle_blackout(Instant now);
    void handle_deadline(Instant now);
    /// Whether another member runs at this member's address.
    [[nodiscard]] bool is_displaced(const std::string& member_name) const;
    [[nodiscard]] bool knows(const std::string& member_name) const;
    /// Whether the member's node is stopping while it serves an application that has a standby. A
    /// restart of the node must not cause a failover.
    [[nodiscard]] bool may_be_restarting(const std::string& member_name) const;
    /// Returns each refusal once, when it arises. TableChanged comes after them, once for all
    /// changes since the previous one.
    [[nodiscard]] std::optional<RegistryAction> poll_action();
    [[nodiscard]] Instant next_deadline() const;

    [[nodiscard]] const RoutingTable& table() const;
    /// Returns table() without a copy. While the result is kept, a change of the table invalidates
    /// the references that table() has returned.
    [[nodiscard]] std::shared_ptr<const RoutingTable> shared_table() const;
    [[nodiscard]] RoutingMemory memory() const;
    [[nodiscard]] const SiteMemory& changes() const;
    [[nodiscard]] const std::optional<LostGuards>& lost_guards() const;
    /// Returns the sites that reject all clients because of lost_guards().
    [[nodiscard]] const std::vector<std::string>& weakened_sites() const;
    /// Returns the changes on these hosts that the member may announce, or nothing if the cluster
    /// has not reported the member yet.
    [[nodiscard]] std::optional<std::vector<OptionChange>> changes_for(
        const std::string& member, const std::set<SiteKey>& hosts) const;
    /// Returns the options that the member announces with another value than their latest change.
    [[nodiscard]] std::span<const SupersededOption> superseded(const std::string& member) const;
    /// Returns the values that backends, running or not, have for the options of these changes.
    [[nodiscard]] std::vector<FileValue> values_replaced_by(
        std::span<const OptionChange> changes) const;
    /// Like applications_of(), but without the option changes.
    [[nodiscard]] std::span<const Application> announced_by(const std::string& member) const;
    [[nodiscard]] const RoutingPolicy& policy() const;
    /// See Ties::holders().
    [[nodiscard]] const std::vector<SiteHolder>& holders() const;
    /// Grows with each change of these two that other balancers should learn of.
    [[nodiscard]] std::uint64_t records_revision() const;
    /// The sites that have no backend, with maintenance as it counts on this balancer.
    [[nodiscard]] const std::vector<SiteRecord>& vacant_sites() const;
    /// The keys of the operator's rules that match no application and no site.
    [[nodiscard]] const std::vector<std::string>& unused_rules() const;
    /// The member's applications whose guard the operator's rules replace.
    [[nodiscard]] std::vector<std::string> replaced_guards(const std::string& member_name) const;
    /// The closed places of the table with their guards, one for each site.
    [[nodiscard]] std::vector<Application> guarded_closed() const;
    /// A copy of the table with these.
    [[nodiscard]] RoutingTable guarded_table() const;
    /// Returns that table as it would be with this policy, if every application were healthy.
    [[nodiscard]] RoutingTable table_with(const RoutingPolicy& policy) const;
    /// The table's revision if the table includes all events until now; nullopt while a rebuild is
    /// due.
    [[nodiscard]] std::optional<std::uint64_t> settled_revision() const;
    /// What is announced but not routed, sorted.
    [[nodiscard]] const std::vector<Refusal>& refusals() const;
    /// All known members, sorted by name, including those that announce nothing.
    [[nodiscard]] std::vector<BackendView> backends() const;
    /// All announced upstreams, routed or not, as of the latest call. For display.
    [[nodiscard]] std::vector<UpstreamStatus> statuses() const;
    /// The endpoints of the member's applications, sorted and unique; empty if the member is
    /// unknown.
    [[nodiscard]] std::vector<Endpoint> endpoints_of(const std::string& member_name) const;
    /// The member's applications in force; empty if it is unknown. Valid until the next call to the
    /// registry.
    [[nodiscard]] std::span<const Application> applications_of(
        const std::string& member_name) const;
    /// For each login service that is not served, by its name: a site that needs it.
    [[nodiscard]] const std::map<std::string, SiteKey>& missing_logins() const;
    [[nodiscard]] const LoginFindings& login_findings() const;
    [[nodiscard]] const TrustedTargets& targets() const;
    /// `site` as the operator's rules change it, with the backends of its login service as
    /// upstreams. It need not be announced. Nothing if it would have no login or be closed, or if
    /// the member may not announce it. An empty name stands for any member.
    [[nodiscard]] std::optional<Route> login_of(const std::string& member_name,
                                                const Application& site) const;
    /// How many applications all members announce together, counted once for each member.
    [[nodiscard]] std::size_t announced_by_all() const;
    /// Up to `most` members that announce applications: the next ones after `after` by name,
    /// wrapping around at the end.
    [[nodiscard]] std::vector<std::string> announcing(const std::string& after,
                                                      std::size_t most) const;
    /// Whether the member announces a healthy application at `endpoint`. If so, a refused
    /// connection there is a failure.
    [[nodiscard]] bool is_announced_healthy(const std::string& member_name,
                                            const Endpoint& endpoint) const;
    /// The current revision if the table includes the member's metadata with this digest_of().
    /// Nullopt while it does not, or if the member announces something else now.
    [[nodiscard]] std::optional<std::uint64_t> revision_with(const std::string& member_name,
                                                             const ListDigest& digest) const;
    /// A copy in which the member announces `applications`, and every application of a living
    /// member is healthy. Use it only to read the resulting table, and before this registry
    /// changes. Null if the member or its complete list is not known.
    [[nodiscard]] std::unique_ptr<const Registry> simulate(
        const std::string& member_name, std::vector<Application> applications,
        std::span<const OptionChange> changes = {}) const;

  private:
    struct State;
    std::unique_ptr<State> state_;
};
static_assert(Machine<Registry>);

}  // namespace scrimp::service

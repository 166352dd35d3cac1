// Makes the routing table from what members announce, as a Machine.
//
// The registry keeps the facts (facts.h) up to date. Whenever they change, its next deadline calls
// plan_routes() (plan.h), at most once in each pause. README.md has the rules.
//
// Cost: O(log members) for an event. Members with equal lists share one parsed copy, which is kept
// for as long as the caller holds the text.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "base/machine.h"
#include "service/routing/plan.h"
#include "service/sites/snapshot.h"
#include "swim/types.h"

namespace scrimp::service {

struct TableChanged {};
/// The cluster has not reported this remembered backend within confirmation_grace. The caller
/// checks the death like any other. The backend stays routed until handle_event() gets the event.
struct MissingBackend {
    swim::MemberEvent death;
};
using RegistryAction = std::variant<TableChanged, Refusal, MissingBackend, AskName>;

/// How long a remembered backend may stay unconfirmed. It starts again at the first event of the
/// cluster. A backend that misses its balancer can try to rejoin several times within it.
inline constexpr Duration confirmation_grace = std::chrono::seconds{10};

/// The shortest time between two tables grows with the announced applications, up to the longest.
/// It limits a flood of forged announcements to about a tenth of the CPU time. After a pause, the
/// first change is due at once.
inline constexpr Duration rebuild_pause_least = std::chrono::milliseconds{10};
inline constexpr Duration rebuild_pause_each = std::chrono::microseconds{10};
inline constexpr Duration rebuild_pause = std::chrono::milliseconds{50};

class Registry {
  public:
    /// The balancer itself listens on `reserved_ports`, so applications on these ports are refused.
    explicit Registry(std::vector<std::uint16_t> reserved_ports = {}, RoutingPolicy policy = {},
                      RotationConfig rotation = {});

    /// Call before any event. `memory` is what routing_memory() returned at the Unix time
    /// `known_at`. The remembered members stay routed until the cluster reports otherwise.
    void restore(Instant now, const std::vector<SnapshotMember>& members,
                 const RoutingMemory& memory = {}, std::int64_t known_at = 0);
    /// Calls `edit` with the settings, which it may change.
    void configure(Instant now, const std::function<void(RoutingSettings&)>& edit);
    /// Sets the wall clock, by which permits and remembered sites end. Call it before restore() and
    /// handle_deadline().
    void handle_clock(Instant now, std::int64_t unix_seconds);

    /// Takes the events of other members.
    void handle_event(Instant now, const swim::MemberEvent& event);
    /// Takes what this balancer announces itself.
    void handle_own(Instant now, const swim::Profile& own);
    /// Takes the text of a list, whose digest the caller has verified. `source` is where it comes
    /// from. Returns the number of applications in it, or nothing if the list is faulty, already in
    /// force, or not announced by the member.
    std::optional<std::size_t> handle_list(Instant now, const std::string& member_name,
                                           const ListDigest& digest, const ListText& text,
                                           const std::string& source);
    /// Takes the option changes that were fetched after the member announced `digest`. Those that
    /// it may not make are checked again for each plan.
    void handle_changes(Instant now, const std::string& member, const std::string& digest,
                        std::vector<OptionChange> changes);
    /// Takes all machines that an operator has removed with `force-leave`, each with a Unix time.
    /// For one that the cluster has not reported since the restart, MissingBackend follows at once.
    void handle_forgotten(Instant now, std::map<std::string, std::int64_t> members);
    /// Our own node leaves the cluster and rejoins. All members count as remembered, as after
    /// restore(), until the cluster reports them again.
    void handle_blackout(Instant now);

    /// Call again when the addresses of this machine change.
    void set_host(Instant now, OwnHost host);
    /// Takes the result of AskName, as AddressClaims::handle_answer() does.
    void handle_name_answered(Instant now, const std::string& member_name, const Endpoint& endpoint,
                              std::optional<bool> is_there, bool is_probed = false);

    /// Calls `edit` with the facts, and returns its result. True means that a new plan is due.
    template <class Edit>
    bool update(Instant now, const Edit& edit) {
        advance(latest_, now);
        const bool is_changed = edit(facts_);
        if (is_changed) schedule_plan(now);
        return is_changed;
    }
    /// Like update(), but `edit` sees the latest plan, and a new one follows at once.
    void update_now(Instant now, const std::function<bool(SiteLedger&)>& edit);
    /// If a plan is due, makes one now. The deadline stays, because it may await option changes.
    void settle(Instant now);
    /// Forgets the sites and rules of an application or a domain (is_called()) that no living
    /// backend announces, and reopens its places. Returns true if there were any.
    bool release(Instant now, std::string_view subject);

    void handle_deadline(Instant now);
    /// Returns each refusal once, when it arises. TableChanged comes after them, once for all
    /// changes since the previous one.
    [[nodiscard]] std::optional<RegistryAction> poll_action();
    [[nodiscard]] Instant next_deadline() const;

    /// A reference to the table or the plan is valid until the next call of a non-const function.
    [[nodiscard]] const RoutingTable& table() const { return *plan_->table; }
    [[nodiscard]] const RoutingPlan& plan() const { return *plan_; }
    [[nodiscard]] std::shared_ptr<const RoutingPlan> shared_plan() const { return plan_; }
    [[nodiscard]] const RoutingFacts& facts() const { return facts_; }
    [[nodiscard]] const Members& members() const { return facts_.members; }
    /// Returns the time of the latest call.
    [[nodiscard]] Instant latest() const { return latest_; }
    /// Returns the table's revision, or nothing while a new plan is due.
    [[nodiscard]] std::optional<std::uint64_t> settled_revision() const;
    /// The same, if the table also includes the member's metadata with this digest_of().
    [[nodiscard]] std::optional<std::uint64_t> revision_with(const std::string& member_name,
                                                             const ListDigest& digest) const;

  private:
    void schedule_plan(Instant now);
    [[nodiscard]] Instant next_plan() const;
    void make_plan(const std::shared_ptr<const RoutingTable>& previous);
    void await_cluster(Instant now);
    void await_changes(const std::string& name);
    void report_missing(const std::function<bool(const std::string&)>& is_meant);

    RoutingFacts facts_;
    std::shared_ptr<const RoutingPlan> plan_ = std::make_shared<const RoutingPlan>();
    std::deque<Refusal> unreported_;
    std::deque<MissingBackend> missing_;
    bool has_table_changed_ = false;
    bool awaits_first_event_ = false;
    Instant latest_ = Instant::min();
    Instant grace_ends_ = never;
    Instant plan_due_ = never;
    Instant pause_ends_ = Instant::min();
    Instant changes_awaited_until_ = Instant::min();
};
static_assert(Machine<Registry>);

}  // namespace scrimp::service

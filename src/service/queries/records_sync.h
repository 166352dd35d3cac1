// Keeps what nodes remember equal, as a Machine: decisions about machines (decisions.h) on every
// node, and the records of sites (service/sites/site_memory.h) on balancers.
//
// A node only takes what it has fetched itself, since only an answer proves its sender (calls.h).
// It fetches from each balancer that it meets, from its first other members, and from any member
// that says that it has news. Balancers also fetch from each other once a minute, in case a message
// was lost.
//
// Option changes also travel between backends and balancers. A node fetches them whenever the
// digest in a member's announcement is new, and retries until it has them.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <variant>
#include <vector>

#include "base/machine.h"
#include "service/members/balancer_guards.h"
#include "service/queries/balancer_list.h"
#include "service/queries/decisions.h"
#include "service/queries/delivery.h"
#include "service/sites/site_memory.h"

namespace scrimp::service {

class Registry;

inline constexpr std::size_t refused_subjects_max = 1000;

/// The response to the call by which a member says that its records have changed.
struct NewsAnswer {
    std::set<std::string> refused{};
    Delivery delivery{};
};
void visit_fields(StructFields& json, NewsAnswer& answer);

/// What a balancer's answer means for a change of `subject`: a member, an application or a site.
[[nodiscard]] Delivery delivery_of_news(const std::string& balancer, const std::string& subject,
                                        const std::optional<NewsAnswer>& answer);

/// handle_answer() must follow, once for each.
struct FetchRecords {
    std::string member;
    std::uint64_t number = 0;  ///< Retries keep it.
    int retries_left = 0;
    std::string
        digest{};  ///< The digest of changes that the member announced when the fetch began.
};
/// The member is to fetch our records.
struct SendNews {
    std::string member;
};
struct FetchEnded {
    std::uint64_t number = 0;
    /// The applications, domains and machines whose records the member may not change. Nothing if
    /// it did not answer.
    std::optional<std::set<std::string>> refused{};
};
/// The decisions are to be stored and applied.
struct DecisionsChanged {
    std::vector<Decision> relayed_maintenance{};
};
using RecordsSyncAction = std::variant<FetchRecords, SendNews, FetchEnded, DecisionsChanged>;

class RecordsSync {
  public:
    /// `members`: the other living members that run Scrimp LB. It and `balancers` must outlive the
    /// machine, and get each member event first.
    RecordsSync(Instant now, std::string self, const BalancerList& balancers,
                const std::set<std::string>& members);

    void restore(std::int64_t unix_now, const std::vector<Decision>& decisions);
    /// `is_new_balancer`: what BalancerList::handle_event() returned. `misses_any`: a machine is
    /// offline, so that other members may know of a decision about it.
    void handle_event(std::int64_t unix_now, const swim::MemberEvent& event, bool is_new_balancer,
                      bool misses_any);
    /// A backend fetches the changes on the domains of these applications.
    void set_applications(std::span<const Application> applications);
    /// Includes these sites in the following fetches, until the applications change.
    void add_hosts(std::span<const SiteKey> sites);
    /// Takes changes that this node has made or stored.
    void add_changes(Instant now, std::span<const OptionChange> changes, Registry* registry);
    /// Fetches from each other balancer once, and returns the numbers of the fetches.
    std::set<std::uint64_t> fetch_from_balancers();
    /// Takes SiteLedger::revision().
    void handle_revision(Instant now, std::uint64_t revision);
    /// Takes a decision of this node's operator.
    void decide(Instant now, std::int64_t unix_now, const Decision& decision);
    /// Returns the number of the fetch that begins, if any.
    std::optional<std::uint64_t> handle_news(const std::string& from);
    /// Call after responding to a fetch. The member now knows this node, so a first fetch that it
    /// had to ignore is repeated at once.
    void handle_request(const std::string& from);
    /// `body` is null if the member did not answer, `registry` on a backend.
    void handle_answer(Instant now, std::int64_t unix_now, const FetchRecords& fetch,
                       const Json* body, Registry* registry);
    void handle_deadline(Instant now);
    [[nodiscard]] std::optional<RecordsSyncAction> poll_action() { return actions_.take(); }
    [[nodiscard]] Instant next_deadline() const {
        return std::min({send_at_, fetch_at_, retry_at_});
    }

    /// The answer to the member's fetch.
    [[nodiscard]] Json records_for(const std::string& member, const Registry* registry,
                                   const Json& request = {}) const;
    /// Returns the body of a fetch.
    [[nodiscard]] Json request() const;
    /// Returns the option changes that this node knows. `registry` is null on a backend.
    [[nodiscard]] const SiteMemory& changes(const Registry* registry) const;
    /// Returns the guards in the settings of the other living balancers that report them.
    [[nodiscard]] const auto& peer_guards() const { return peer_guards_; }
    [[nodiscard]] const Decisions& decisions() const { return decisions_; }
    /// The machines that an operator has given up, each with the Unix time until which that counts.
    [[nodiscard]] std::map<std::string, std::int64_t> forgotten() const;
    /// Those, and the machines that have left in order.
    [[nodiscard]] std::map<std::string, std::int64_t> gone() const;

  private:
    std::optional<std::uint64_t> begin_fetch(const std::string& member, int retries);
    [[nodiscard]] std::set<std::string> merge(Instant now, std::int64_t unix_now,
                                              const std::string& member, const Json& body,
                                              Registry* registry);
    void send_news(Instant now);
    [[nodiscard]] std::set<SiteKey> followed_hosts() const;
    void fetch_new_changes(const std::string& member);
    void take_changes(Instant now, const FetchRecords& fetch, const Json& body, Registry* registry);
    void write_requested_changes(Json& body, const std::string& member, const Registry* registry,
                                 const Json& request) const;

    struct ChangeSource {
        std::string announced{};
        std::string fetched{};
        std::uint64_t outdated_up_to = 0;  ///< Fetches up to this number do not count as current.
        bool has_asked = false;
    };

    std::string self_;
    const BalancerList& balancers_;
    const std::set<std::string>& members_;
    Decisions decisions_;
    SiteMemory backend_changes_;  ///< A balancer keeps its changes in its registry instead.
    std::set<SiteKey> hosts_;
    std::set<SiteKey> planned_hosts_;
    std::map<std::string, ChangeSource> sources_;
    std::map<std::string, std::vector<BalancerGuard>> peer_guards_;
    Instant retry_at_ = never;
    std::set<std::string> recipients_;  ///< Of news that is not sent yet.
    std::map<std::string, int> open_fetches_;
    std::uint64_t fetches_ = 0;
    std::size_t backends_met_ = 0;
    std::uint64_t revision_ = 0;
    Instant send_at_ = never;
    Instant fetch_at_;
    ActionQueue<RecordsSyncAction> actions_;
};
static_assert(Machine<RecordsSync>);

}  // namespace scrimp::service

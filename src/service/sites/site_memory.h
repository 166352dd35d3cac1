// One record for each site, with everything that a node knows about it beyond the announcements. A
// site is a domain and a path on a port, whichever application serves it.
//
// Every node records the changes of a site's options. A balancer also records the guards that
// backends announce, so that they outlast those backends, and the sites without a backend, which
// stay closed (site_observer.cc). A change always overrides an announced guard. README.md describes
// when a record ends, and how nodes exchange records.
//
// Cost: none without records, else O(log records) for each announced site in each table.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "service/sites/option_changes.h"
#include "service/table/places.h"

namespace scrimp::service {

inline constexpr std::int64_t site_keep_seconds = std::int64_t{72} * 3600;
/// Twice the sites of the longest list. Beyond it, the member with the most sites loses half.
inline constexpr std::size_t remembered_sites_max = 20'000;
/// Members that are gone, remembered for one site or rule.
inline constexpr std::size_t former_members_max = 64;
inline constexpr std::size_t option_changes_bytes_max = std::size_t{2} << 20;
inline constexpr std::int64_t versions_per_second = 1000;

/// A site without a backend, or the news that it has ended.
struct SiteRecord {
    Application application;  ///< With one domain, at most one path, and its pages.
    std::int64_t version = 0;
    std::int64_t since = 0;  ///< When it lost its last backend, or ended; Unix seconds.
    bool has_ended = false;
    std::vector<std::string> members{};  ///< Its former backends, unescaped; the last is last.
    std::optional<std::string> maintenance{};  ///< The reason, if the last went in maintenance.
};

/// The key of a guard that could not be read. It refuses everybody where there is no other guard.
inline constexpr std::string_view unreadable_rule = "unreadable";
/// With an application's name behind it: the balancer's own rule of that name has guarded the site.
inline constexpr std::string_view named_rule_prefix = "name:";

/// One guard of a site, as a backend last set or withdrew it in its announcement.
struct RuleRecord {
    struct Holder {
        std::string digest;    ///< Of the value that the member announced last.
        bool is_seen = false;  ///< By this process. Otherwise its next change may be an old one.
    };
    Application application;   ///< With one domain, at most one path, and this rule alone.
    std::string key{};         ///< An option's key, or one of the two above.
    std::int64_t version = 0;  ///< 0: of unknown age. Such a record is not passed on.
    bool is_withdrawn = false;
    std::map<std::string, Holder> holders{};  ///< By member, living or gone.
    /// The members, living or gone, that serve the site without a rule of this key.
    std::set<std::string> dependents{};
    /// Likewise the other backends of the site around this path, if a holder serves both by one
    /// program.
    std::set<std::string> dependents_around{};
    // The latest table sets these two, and they are not stored.
    bool is_announced = false;  ///< A living member has the rule.
    bool is_shadowed = false;   ///< None has it, but one has a value that its path inherits.

    [[nodiscard]] bool has_dependents() const {
        return !dependents.empty() || !dependents_around.empty();
    }
    [[nodiscard]] bool is_by_name() const { return key.starts_with(named_rule_prefix); }
};

/// The record of one site.
struct SiteState {
    std::map<std::string, ChangeRegister, std::less<>> changes{};  ///< By the option's key.
    std::map<std::string, RuleRecord, std::less<>> rules{};        ///< By RuleRecord::key.
    std::optional<SiteRecord> vacancy{};
    std::optional<Name> served_as{};  ///< By an admitted member, in the latest table.
    bool keeps_changes = false;  ///< It owns changes, and has a backend, if only an offline one.
    bool has_news = false;       ///< Other balancers should fetch the record.

    /// Returns true if one of the rules is not withdrawn.
    [[nodiscard]] bool has_rule() const;
    [[nodiscard]] bool is_vacant() const { return vacancy && !vacancy->has_ended && !served_as; }
};

/// The parts of all records, as they are stored and exchanged (site_records.h).
struct SiteRecords {
    std::vector<SiteRecord> sites{};
    std::vector<RuleRecord> rules{};
    std::vector<OptionChange> changes{};
};

/// Returns the application's access rules as records without version and holders, for each of its
/// sites.
[[nodiscard]] std::vector<RuleRecord> rules_of(const Application& application, bool is_unreadable);
/// Returns the application in `all`, which is sorted, whose guards `inner` may inherit, or null.
[[nodiscard]] const Application* parent_path(const Application& inner,
                                             std::span<const Application> all);

class SiteMemory {
  public:
    /// An application of a member. It already includes the changes.
    struct Announced {
        const std::string* member;
        const Application* application;
        bool is_current;     ///< Not only remembered, and not from a previous list.
        bool is_unreadable;  ///< Its guard.
        const Application* parent = nullptr;  ///< See parent_path().
    };
    /// What the memory needs to know of the cluster and of the balancer's own rules.
    struct Present {
        std::int64_t now = 0;                ///< Unix seconds.
        std::vector<Announced> announced{};  ///< The admitted ones, sorted by member.
        std::set<SiteKey> rejected{};        ///< The sites of the others.
        /// Set for a short time after a restart: when the previous run ended, in Unix seconds. What
        /// the balancer sees then may have happened long ago, and peers may know more.
        std::optional<std::int64_t> catches_up_since{};
        /// The members that an operator has given up, and the Unix times until which that counts.
        std::map<std::string, std::int64_t> forgotten{};
        std::function<bool(const std::string& member)> is_member{};
        /// Whether the member lives and would announce the application if it still served it.
        std::function<bool(const std::string& member, const Application&)> would_announce{};
        /// Whether the balancer's own rule for this folded name has a guard.
        std::function<bool(const std::string& name)> guards_name{};
        std::function<bool(const Application&)> guards_site{};  ///< Likewise for any such rule.
    };

    struct AnnouncedRule {
        Announced announcer;
        RuleRecord rule;
    };

    /// Returns true if any change was new. While is_full(), changes of further options are ignored,
    /// unless they set a guard.
    bool merge(std::span<const OptionChange> changes);
    /// Takes records of the previous run or of a peer. Returns whether any was new.
    bool merge(const SiteRecords& records,
               const std::function<bool(const std::string&)>& is_member);
    /// A member no longer announces the sites of `record`, which may have several. `record.version`
    /// tells when it was last known to.
    void add(const SiteRecord& record);
    /// Call before a table is built: finds what living members have taken up or withdrawn.
    void update(const Present& present);
    /// Call afterwards, with the rules of applications that have their sites in the table.
    void record_rules(const Present& present, std::vector<AnnouncedRule> rules);
    /// Call while a rule of this vacant site protects a backend on another path or domain.
    void postpone_expiry(std::int64_t now, const SiteKey& site);
    /// Ends the sites, rules and changes of `subject` (is_called()) that no living member has.
    /// Returns whether there were any.
    bool release(std::int64_t now, std::string_view subject);

    [[nodiscard]] const std::map<SiteKey, SiteState>& sites() const { return sites_; }
    /// These two return an empty record if there is none.
    [[nodiscard]] const SiteState& at(const SiteKey& site) const;
    [[nodiscard]] const ChangeRegister& at(const SiteOption& option) const;
    [[nodiscard]] const OptionInForce* find(const SiteOption& it) const {
        return at(it).in_force();
    }
    /// Returns the changes in force, either all or those on the domain and port of `host`.
    [[nodiscard]] std::vector<const OptionInForce*> in_force(
        const std::optional<SiteKey>& host = {}) const;
    /// Returns changes that clear the matching changes in force.
    [[nodiscard]] std::vector<OptionChange> clearings(
        const std::function<bool(const OptionChange&)>& matches) const;
    [[nodiscard]] SiteRecords records() const;
    /// Visits the rules that are not withdrawn, and that no living member announces or a backend
    /// lacks.
    void visit_gaps(const std::function<void(const RuleRecord&)>& visit) const;
    /// The names of the balancer's rules that have guarded the application's sites in the domain.
    [[nodiscard]] std::vector<std::string> former_names(const Application& application,
                                                        const Domain& domain) const;

    [[nodiscard]] std::size_t changes_bytes() const { return changes_bytes_; }
    [[nodiscard]] bool is_full() const { return changes_bytes_ > option_changes_bytes_max; }
    /// Returns true if the reserve for guards and for known options is used up too.
    [[nodiscard]] bool is_exhausted() const {
        return changes_bytes_ >= 2 * option_changes_bytes_max;
    }
    /// These two identify the set of changes. They are zero and empty if there are none.
    [[nodiscard]] std::uint64_t changes_hash() const { return changes_hash_; }
    [[nodiscard]] std::string digest() const;
    /// Grows with each change that peers should learn of.
    [[nodiscard]] std::uint64_t revision() const { return revision_; }

  private:
    void subtract(const ChangeRegister& option);
    /// Counts the news, and removes empty records. While is_full(), it also drops cleared changes.
    void settle();
    void make_room();

    std::map<SiteKey, SiteState> sites_;
    std::size_t changes_bytes_ = 0;
    std::uint64_t changes_hash_ = 0;
    std::uint64_t revision_ = 0;
};

/// Returns the rules to record for one application, without those that its path inherits.
/// `has_named_rule` is true if the balancer's own rule for the application's name has a guard.
[[nodiscard]] std::vector<RuleRecord> own_rules(const SiteMemory::Announced& announced,
                                                bool has_named_rule);

}  // namespace scrimp::service

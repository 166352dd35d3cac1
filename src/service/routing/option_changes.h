// The changes of sites' options, as one multi-value register for each option.
//
// Merging is commutative and idempotent, so nodes that have received the same changes agree.
// README.md describes the design.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <ranges>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "service/application/application.h"
#include "service/routing/option_history.h"
#include "service/routing/site_key.h"

namespace scrimp::service {

inline constexpr std::size_t option_changes_bytes_max = std::size_t{2} << 20;
/// A change whose writer was dropped from a version vector counts as concurrent, which fails
/// closed.
inline constexpr std::size_t change_writers_max = 64;
inline constexpr std::size_t concurrent_changes_max = 16;

struct SiteOption {
    SiteKey site{};
    std::string key{};
    friend auto operator<=>(const SiteOption&, const SiteOption&) = default;
};

struct OptionChange {
    Application application;  ///< Has one site, and this option alone unless it was unset.
    std::string key;
    bool is_inner = false;    ///< The site is a path within an application, as in `path-options`.
    bool is_cleared = false;  ///< The backends' files decide again.
    bool is_all_new = false;  ///< The list has nothing in common with the one that it replaced.
    /// For an inner path, this is the path of the site around it. Others do not get the change.
    std::string within{};
    std::string machine{};
    std::int64_t at = 0;   ///< Unix seconds on that machine's clock.
    std::string writer{};  ///< Identifies one run of a node, because names and disks are reused.
    std::int64_t version = 0;
    std::map<std::string, std::int64_t>
        replaces{};  ///< The highest replaced version of each writer.
    /// On a backend, these are the balancers that sent the change. It is empty for its own changes.
    std::set<std::string> relays{};
    ChangeSource source = ChangeSource::Set;
    OptionHistory history{};

    [[nodiscard]] SiteOption option() const { return {SiteKey::first_of(application), key}; }
    [[nodiscard]] const Options& value() const { return *application.options; }
    /// Returns value() without its path.
    [[nodiscard]] Options alone() const;
    /// Returns the option as it applies to a backend that announces these options.
    [[nodiscard]] Options applied_to(const Options& announced) const;
    [[nodiscard]] bool is_unset() const;
    [[nodiscard]] bool has_effect_of(const OptionChange& other) const;
    /// Returns "on b1 at 2026-11-23T18:12:31Z".
    [[nodiscard]] std::string origin() const;
};

/// The result of an option's latest changes.
struct OptionInForce {
    OptionChange change;
    std::set<std::string> conflicting{};  ///< The machines whose concurrent changes differ.
    bool rejects_everybody = false;       ///< The conflict leaves no client that is safe to allow.
};

class OptionChanges {
  public:
    using InForce = std::map<SiteOption, OptionInForce>;

    /// Returns true if any change was new. While is_full(), changes of further options are ignored.
    bool merge(std::span<const OptionChange> changes);
    /// Returns true if this change, or one that replaces it, was merged.
    [[nodiscard]] bool includes(const OptionChange& change) const;
    /// Sets `change.replaces` to all known changes of its option.
    void supersede(OptionChange& change) const;
    /// Returns a change that clears an option in force. All nodes create the same one.
    [[nodiscard]] OptionChange clearing(const SiteOption& option) const;

    [[nodiscard]] std::vector<OptionChange> all() const;
    [[nodiscard]] const InForce& in_force() const { return in_force_; }
    /// Returns the options in force for the site's domain and port, on any path.
    [[nodiscard]] std::ranges::subrange<InForce::const_iterator> on_host(const SiteKey& site) const;
    [[nodiscard]] const OptionInForce* find(const SiteOption& option) const;

    [[nodiscard]] bool is_full() const { return bytes_ > option_changes_bytes_max; }
    /// Edits of further ordinary options may use only half of the space, which leaves room for
    /// guards and for `set`.
    [[nodiscard]] bool has_spare_room() const { return bytes_ < option_changes_bytes_max / 2; }
    [[nodiscard]] std::uint64_t revision() const { return revision_; }
    /// Identifies the set of changes. It is empty if there are none.
    [[nodiscard]] std::string digest() const;

  private:
    void add(const OptionChange& change);
    void add_relays(const OptionChange& change);
    void remove_cleared();
    void subtract(const OptionChange& change);

    std::map<SiteOption, std::vector<OptionChange>> latest_;  ///< Sorted by time, the latest first.
    InForce in_force_;
    std::size_t bytes_ = 0;
    std::uint64_t digest_ = 0;
    std::uint64_t revision_ = 0;
};

}  // namespace scrimp::service
